package io.moldau.broker.records.codec;

import io.moldau.broker.admin.model.RecordModel.DataFormat;
import io.moldau.broker.admin.model.SchemaModel.TopicSubjects;
import io.moldau.broker.records.registry.RegistryUnavailableException;
import io.moldau.broker.records.registry.TopicSchemas;
import io.moldau.broker.records.value.CodecException;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/// The format of `TOPIC-key` or `TOPIC-value`, which applies if the user has selected none. It is
/// looked up once, when data needs it. Not thread-safe.
@NullMarked
final class TopicFormat {
    private final RecordPart part;
    private final Supplier<Optional<TopicSubjects>> subjects;
    private final String remedy;
    private TopicSchemas schemas;
    private boolean isKnown;
    private @Nullable DataFormat format;
    private @Nullable CodecException failure;

    /// @param subjects what the cluster knows; empty if only the registry can tell
    /// @param remedy a sentence that tells the user how to send data without the schema
    TopicFormat(
            RecordPart part,
            TopicSchemas schemas,
            Supplier<Optional<TopicSubjects>> subjects,
            String remedy) {
        this.part = part;
        this.schemas = schemas;
        this.subjects = subjects;
        this.remedy = remedy;
    }

    /// Returns empty if there is no such subject.
    ///
    /// @throws RegistryUnavailableException for any failure, because no other record would succeed
    Optional<DataFormat> find() {
        if (!isKnown) {
            try {
                format = lookUp();
            } catch (CodecException unreadable) {
                failure = unreadable;
            }
            isKnown = true;
        }
        if (failure != null) {
            throw new RegistryUnavailableException(
                    "Cannot read the subject '%s', whose schema would encode the data. %s %s"
                            .formatted(schemas.subject(), failure.getMessage(), remedy),
                    false);
        }
        return Optional.ofNullable(format);
    }

    private @Nullable DataFormat lookUp() {
        var known = subjects.get().orElse(null);
        if (known == null) {
            return schemas.findFormat().orElse(null);
        }
        if (!part.hasSubject(known)) {
            return null;
        }
        schemas = schemas.inContext(known.context());
        return schemas.findFormat()
                .orElseThrow(() ->
                        new CodecException(
                                "The cluster has it, but its registry does not return it."));
    }

    /// Returns the schemas in the context in which [#find] has found the subject.
    TopicSchemas schemas() {
        return schemas;
    }

    /// Like [#find], but empty while the registry is unavailable.
    Optional<DataFormat> findIfAvailable() {
        try {
            return find();
        } catch (RegistryUnavailableException unknown) {
            if (failure instanceof RegistryUnavailableException) {
                return Optional.empty();
            }
            throw unknown;
        }
    }

    /// Adds to a failure why the data needs a schema.
    CodecException explain(@Nullable String cause) {
        return new CodecException(
                "%s The topic has the %s subject '%s'. %s"
                        .formatted(cause, find().orElseThrow().label(), schemas.subject(), remedy));
    }
}

package io.moldau.broker.records.codec;

import io.moldau.broker.admin.model.RecordModel.DataFormat;
import io.moldau.broker.records.registry.RegistryUnavailableException;
import io.moldau.broker.records.registry.TopicSchemas;
import io.moldau.broker.records.value.CodecException;
import io.moldau.broker.records.value.RecordPart;
import io.moldau.broker.validation.rule.ValidationRule.Strategy;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/// The format of `TOPIC-key` or `TOPIC-value`, which applies if the user has selected none. It is
/// looked up once, when data needs it. Not thread-safe.
@NullMarked
final class TopicFormat {
    private final RecordPart part;
    private final TopicSchemas schemas;
    private final Encoder.Advice advice;
    private boolean isKnown;
    private @Nullable DataFormat format;
    private @Nullable CodecException failure;

    /// Kept, because the cluster may not respond when a failure is described.
    private String subject;

    private @Nullable Strategy strategy;
    private boolean isRejecting;

    TopicFormat(RecordPart part, TopicSchemas schemas, Encoder.Advice advice) {
        this.part = part;
        this.schemas = schemas;
        this.advice = advice;
        subject = schemas.topic() + "-" + part.label();
    }

    /// Returns null if text is sent as it is, which no validated topic expects.
    ///
    /// @throws RegistryUnavailableException as [#find] does
    @Nullable DataFormat forText() {
        var found = find().orElse(null);
        if (found == null && strategy != null) {
            var cause =
                    strategy == Strategy.TOPIC_NAME
                            ? "but there is no subject '%s'. Register its schema first."
                                    .formatted(subject)
                            : "and names their subjects after their record types. To select one, %s."
                                    .formatted(advice.selectingSubject());
            throw new RegistryUnavailableException(
                    "Topic %s validates its %ss, %s%s"
                            .formatted(schemas.topic(), part.label(), cause, remedy()),
                    false);
        }
        return found;
    }

    boolean isRefused() {
        return !(failure instanceof RegistryUnavailableException);
    }

    /// Returns a sentence after a space, or nothing if the topic rejects data without a schema.
    private String remedy() {
        return isRejecting
                ? ""
                : " To send the %s without a schema, %s."
                        .formatted(part.label(), advice.withoutSchema());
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
                    "Cannot read the subject '%s', whose schema would encode the data. %s%s"
                            .formatted(subject, failure.getMessage(), remedy()),
                    false);
        }
        return Optional.ofNullable(format);
    }

    private @Nullable DataFormat lookUp() {
        subject = schemas.subject();
        var rule = schemas.validation().orElse(null);
        strategy = rule == null ? null : part.strategyIn(rule);
        isRejecting = rule != null && strategy != null && rule.rejects();
        var known = schemas.known().orElse(null);
        if (known == null) {
            return schemas.findFormat().orElse(null);
        }
        if (known.current().isEmpty()) {
            return null;
        }
        return schemas.findFormat()
                .orElseThrow(() ->
                        new CodecException(
                                "The cluster has it, but its registry does not return it."));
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
                "%s The topic has the %s subject '%s'.%s"
                        .formatted(cause, find().orElseThrow().label(), subject, remedy()));
    }
}

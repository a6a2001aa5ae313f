package io.moldau.broker.records.codec;

import io.moldau.broker.admin.model.RecordModel.DataFormat;
import io.moldau.broker.records.registry.TopicSchemas;
import io.moldau.broker.records.value.CodecException;
import io.moldau.broker.records.value.RecordPart;
import io.moldau.broker.records.value.ValueBudget;
import java.nio.ByteBuffer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/// What the keys or the values of a topic should be, if the user has selected no format: data with
/// a schema if the topic has a subject, and otherwise what at least half of a sample is. Not
/// thread-safe.
@NullMarked
final class ExpectedFormat {
    /// Bounds the whitespace that is passed at the start of a JSON object.
    private static final int PREFIX_BYTES_MAX = 64;

    private final RecordPart part;
    private final @Nullable TopicSchemas schemas;
    private int sampled;
    private int jsonObjects;
    private int withSchema;
    private @Nullable Boolean hasSubject;
    private @Nullable CodecException lookupFailure;

    ExpectedFormat(RecordPart part, @Nullable TopicSchemas schemas) {
        this.part = part;
        this.schemas = schemas;
    }

    void addToSample(ByteBuffer bytes, boolean hasSchemaHeader) {
        sampled++;
        if (hasSchemaHeader || WireFormat.unconfirmedId(bytes) != null) {
            withSchema++;
        } else if (startsLikeObject(bytes)) {
            jsonObjects++;
        }
    }

    private static boolean startsLikeObject(ByteBuffer bytes) {
        int end = bytes.position() + Math.min(bytes.remaining(), PREFIX_BYTES_MAX);
        int expected = '{';
        for (int i = bytes.position(); i < end; i++) {
            byte next = bytes.get(i);
            if (next == expected && expected == '"') {
                return true;
            } else if (next == expected) {
                expected = '"';
            } else if (!Character.isWhitespace(next)) {
                return false;
            }
        }
        return false;
    }

    /// Asks the registry once.
    ///
    /// @throws CodecException if the registry does not tell
    boolean hasSubject() {
        if (hasSubject == null && lookupFailure == null) {
            try {
                hasSubject = schemas != null && schemas.hasSubject();
            } catch (CodecException failure) {
                lookupFailure = failure;
            }
        }
        if (lookupFailure != null) {
            throw lookupFailure;
        }
        return Boolean.TRUE.equals(hasSubject);
    }

    /// Checks data that looks like a number or a UUID, as a few stray bytes can.
    Decodability checkGuess(DataFormat format) {
        try {
            return schemas != null && hasSubject()
                    ? lacksSubject(schemas)
                    : new Decodability.Decodes(format);
        } catch (CodecException unknown) {
            return new Decodability.Unknown(unknown);
        }
    }

    /// Checks data that names no schema.
    Decodability check(ByteBuffer bytes) {
        try {
            if (schemas != null && hasSubject()) {
                return lacksSubject(schemas);
            }
            if (isUsual(withSchema)) {
                return lacksSchema("those of most records do");
            }
            if (!isUsual(jsonObjects)) {
                return Decodability.NO_FORMAT;
            }
            ValueBudget.checkSize(bytes.remaining());
        } catch (CodecException unknown) {
            return new Decodability.Unknown(unknown);
        }
        try {
            var _ = SimpleFormats.decode(DataFormat.JSON, bytes);
            return new Decodability.Decodes(DataFormat.JSON);
        } catch (ValueBudget.Exceeded tooLarge) {
            return new Decodability.Unknown(tooLarge);
        } catch (CodecException malformed) {
            return new Decodability.Fails(
                    new CodecException(
                            "The topic's %ss are JSON, and this one is not. %s"
                                    .formatted(part.label(), malformed.getMessage())));
        }
    }

    private boolean isUsual(int count) {
        return count > 0 && 2 * count >= sampled;
    }

    private Decodability lacksSubject(TopicSchemas topic) {
        return lacksSchema("the topic has the subject '%s'".formatted(topic.subject()));
    }

    private Decodability lacksSchema(String evidence) {
        return new Decodability.Fails(
                new CodecException(
                        "The %s does not start with a schema id, but %s."
                                .formatted(part.label(), evidence)));
    }
}

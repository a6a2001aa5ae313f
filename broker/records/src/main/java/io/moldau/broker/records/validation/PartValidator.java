package io.moldau.broker.records.validation;

import static io.moldau.broker.records.value.CodecException.quote;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.joining;

import io.moldau.broker.records.codec.WireFormat;
import io.moldau.broker.records.registry.Subjects;
import io.moldau.broker.records.schema.PayloadCheck;
import io.moldau.broker.records.schema.Violation;
import io.moldau.broker.records.value.RecordPart;
import io.moldau.broker.validation.rule.InvalidRecord;
import io.moldau.broker.validation.rule.InvalidRecord.Cause;
import io.moldau.broker.validation.rule.ValidationRule;
import io.moldau.broker.validation.rule.ValidationRule.Strategy;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/// Validates the keys or the values of a [RecordValidator]. It allocates nothing for a valid record
/// with a schema that it remembers.
@NullMarked
final class PartValidator {
    private static final byte[] KEY_HEADER = RecordPart.KEY.schemaHeader().getBytes(UTF_8);
    private static final byte[] VALUE_HEADER = RecordPart.VALUE.schemaHeader().getBytes(UTF_8);
    private static final int REMEMBERED_MAX = 16;

    /// The name of the header that can have the schema's id.
    final byte[] header;

    private final RecordPart part;
    private final Strategy strategy;
    private final ValidationRule rule;
    private final SchemaCatalog catalog;
    private final @Nullable Named[] remembered = new Named[REMEMBERED_MAX];
    private int nextSlot;
    private @Nullable InvalidRecord withoutId;

    /// The subjects of the topic's keys or values; null until a record names a schema.
    private @Nullable List<String> topicSubjects;

    /// A schema that a record has named. An id is in `low`.
    private static final class Named {
        final boolean isGuid;
        final long high;
        final long low;
        SchemaCatalog.@Nullable Entry entry;
        @Nullable PayloadCheck check;

        /// The type for which `unregistered` was decided; null before the first record.
        @Nullable String typeName;

        @Nullable InvalidRecord unregistered;

        /// Whether all clients of the topic may read the schema.
        boolean isReadable;

        Named(boolean isGuid, long high, long low) {
            this.isGuid = isGuid;
            this.high = high;
            this.low = low;
        }

        Object id() {
            return isGuid ? new UUID(high, low) : (Object) (int) low;
        }

        PayloadCheck check() {
            if (check == null) {
                check = Objects.requireNonNull(entry).check();
            }
            return check;
        }
    }

    private PartValidator(
            RecordPart part, Strategy strategy, ValidationRule rule, SchemaCatalog catalog) {
        this.part = part;
        this.strategy = strategy;
        this.rule = rule;
        this.catalog = catalog;
        this.header = part == RecordPart.KEY ? KEY_HEADER : VALUE_HEADER;
    }

    static @Nullable PartValidator of(
            RecordPart part,
            @Nullable Strategy strategy,
            ValidationRule rule,
            SchemaCatalog catalog) {
        return strategy == null ? null : new PartValidator(part, strategy, rule, catalog);
    }

    /// As in Confluent's deserializers, a header takes precedence over a prefix.
    @Nullable InvalidRecord check(
            @Nullable ByteBuffer bytes, @Nullable ByteBuffer schemaHeader, long memoryBytesMax) {
        if (bytes == null) {
            return null;
        }
        var selector = schemaHeader != null ? schemaHeader : bytes;
        if (!WireFormat.hasPrefix(selector)) {
            return schemaHeader != null ? malformedHeader() : withoutId();
        }
        var schema =
                selector.get() == 0
                        ? find(false, 0, selector.getInt())
                        : find(true, selector.getLong(), selector.getLong());
        var unregistered = checkSubject(schema, selector);
        if (unregistered != null || !rule.checksPayload()) {
            return unregistered;
        }
        var check = schema.check();
        if (check.memoryBytes(bytes.remaining()) > memoryBytesMax) {
            return invalid(Cause.TOO_LARGE, "is too large for the memory of the check.");
        }
        var violation = check.check(selector, bytes);
        return violation == null ? null : mismatch(schema, violation);
    }

    /// A violation quotes the schema, and reaches all who may write or describe the topic.
    private InvalidRecord mismatch(Named schema, Violation violation) {
        if (!schema.isReadable) {
            return invalid(
                    Cause.PAYLOAD,
                    "does not match the schema %s. Its subject has other permissions than the topic, so the reason is not shown. 'moldau produce --dry-run' shows it to a user who may describe the subject."
                            .formatted(schema.id()));
        }
        var start = "The %s does not match the schema %s. ".formatted(part.label(), schema.id());
        return new InvalidRecord(
                part.label(),
                Cause.PAYLOAD,
                violation.field(),
                start + violation.message(),
                start + violation.summary());
    }

    private Named find(boolean isGuid, long high, long low) {
        for (var each : remembered) {
            if (each == null) {
                break;
            }
            if (each.low == low && each.high == high && each.isGuid == isGuid) {
                return each;
            }
        }
        var named = new Named(isGuid, high, low);
        var context =
                isGuid
                        ? ""
                        : Subjects.contextOfId(
                                topicSubjects(),
                                rule.qualified(""),
                                subject -> catalog.hasId(subject, (int) low, ownSubject()));
        named.entry = catalog.find(context, named.id());
        remembered[nextSlot] = named;
        nextSlot = (nextSlot + 1) % REMEMBERED_MAX;
        return named;
    }

    private String ownSubject() {
        return rule.qualified(rule.topic() + "-" + part.label());
    }

    private List<String> topicSubjects() {
        if (topicSubjects == null) {
            topicSubjects = catalog.subjectsFor(ownSubject());
        }
        return topicSubjects;
    }

    private @Nullable InvalidRecord checkSubject(Named schema, ByteBuffer selector) {
        var entry = schema.entry;
        var typeName =
                strategy == Strategy.TOPIC_NAME || entry == null
                        ? ""
                        : Objects.requireNonNullElse(schema.check().typeName(selector), "");
        if (!typeName.equals(schema.typeName)) {
            schema.typeName = typeName;
            var subjects = entry == null ? List.<String>of() : subjectsOf(typeName);
            schema.unregistered =
                    entry != null && subjects.stream().anyMatch(entry::isIn)
                            ? null
                            : invalid(Cause.UNKNOWN_SCHEMA, unregistered(schema));
            schema.isReadable =
                    entry != null
                            && rule.checksPayload()
                            && subjects.stream()
                                    .anyMatch(each ->
                                            catalog.isReadableBy(rule.topic(), each)
                                                    && entry.isIn(each));
        }
        return schema.unregistered;
    }

    private List<String> subjectsOf(String typeName) {
        if (strategy == Strategy.TOPIC_NAME) {
            return topicSubjects();
        }
        return typeName.isEmpty()
                ? List.of()
                : catalog.subjectsFor(
                        rule.qualified(strategy.subject(rule.topic(), part.label(), typeName)));
    }

    /// Does not name the record type, because the client may not be allowed to read the schema.
    private String unregistered(Named schema) {
        var start = "has the schema " + schema.id();
        var inContext =
                rule.context().equals(".") ? "" : " in the context " + quote(rule.context());
        if (schema.entry == null || !schema.entry.exists()) {
            return "%s, which the registry does not have%s. Check which registry and context the producer uses."
                    .formatted(start, schema.isGuid ? "" : inContext);
        }
        if (strategy != Strategy.TOPIC_NAME) {
            return "%s, which is not registered%s under %sthe name of its record type. Register it there."
                    .formatted(
                            start,
                            inContext,
                            strategy == Strategy.RECORD_NAME
                                    ? ""
                                    : quote(rule.topic() + "-") + " and ");
        }
        var subjects = topicSubjects().isEmpty() ? List.of(ownSubject()) : topicSubjects();
        return "%s, which is not a version of the subject %s. Register it there."
                .formatted(
                        start, subjects.stream().map(each -> quote(each)).collect(joining(" or ")));
    }

    private InvalidRecord withoutId() {
        if (withoutId == null) {
            withoutId =
                    invalid(
                            Cause.NO_SCHEMA_ID,
                            "does not start with a schema id. Use a serializer for the schema registry.");
        }
        return withoutId;
    }

    private InvalidRecord malformedHeader() {
        return invalid(
                Cause.NO_SCHEMA_ID,
                "has neither a GUID nor an id in its header " + part.schemaHeader() + ".");
    }

    private InvalidRecord invalid(Cause cause, String predicate) {
        return new InvalidRecord(part.label(), cause, "", "The " + part.label() + " " + predicate);
    }
}

package io.moldau.broker.records.validation;

import io.moldau.broker.records.value.RecordPart;
import io.moldau.broker.validation.rule.InvalidRecord;
import io.moldau.broker.validation.rule.RecordCheck;
import io.moldau.broker.validation.rule.ValidationRule;
import io.moldau.log.batch.RecordCursor;
import java.nio.ByteBuffer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/// Decides whether a record passes a [ValidationRule], and returns the first reason why it does
/// not. A null key or value always passes. It remembers the latest schemas, so it does not follow
/// changes of the registry. Not thread-safe.
@NullMarked
public final class RecordValidator implements RecordCheck {
    private final @Nullable PartValidator keys;
    private final @Nullable PartValidator values;

    public RecordValidator(ValidationRule rule, SchemaCatalog catalog) {
        keys = PartValidator.of(RecordPart.KEY, rule.key(), rule, catalog);
        values = PartValidator.of(RecordPart.VALUE, rule.value(), rule, catalog);
    }

    /// Moves the positions of the buffers.
    ///
    /// @param keyHeader the value of the last header named [RecordPart#schemaHeader()], like
    ///   `valueHeader`
    public @Nullable InvalidRecord check(
            @Nullable ByteBuffer key,
            @Nullable ByteBuffer value,
            @Nullable ByteBuffer keyHeader,
            @Nullable ByteBuffer valueHeader) {
        var invalid = keys == null ? null : keys.check(key, keyHeader, Long.MAX_VALUE);
        return invalid != null || values == null
                ? invalid
                : values.check(value, valueHeader, Long.MAX_VALUE);
    }

    @Override
    public @Nullable InvalidRecord check(RecordCursor record, long memoryBytesMax) {
        var invalid =
                keys == null
                        ? null
                        : keys.check(record.key(), record.lastHeader(keys.header), memoryBytesMax);
        return invalid != null || values == null
                ? invalid
                : values.check(record.value(), record.lastHeader(values.header), memoryBytesMax);
    }
}

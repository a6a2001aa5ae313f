package io.moldau.broker.records.schema;

import io.moldau.broker.records.value.Bytes;
import io.moldau.broker.records.value.CodecException;
import io.moldau.broker.records.value.ValueBudget;
import java.nio.ByteBuffer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/// Checks that a payload is JSON text that its JSON Schema allows.
@NullMarked
record JsonPayloadCheck(JsonSchemaValidator validator, @Nullable String title)
        implements PayloadCheck {
    @Override
    public long memoryBytes(int payloadBytes) {
        return JsonPayloads.memoryBytes(payloadBytes);
    }

    @Override
    public @Nullable String typeName(ByteBuffer selector) {
        return title;
    }

    @Override
    public @Nullable Violation check(ByteBuffer selector, ByteBuffer payload) {
        try {
            ValueBudget.checkSize(payload.remaining());
            return validator.findViolation(Bytes.toText(payload));
        } catch (CodecException unchecked) {
            return new Violation("", String.valueOf(unchecked.getMessage()));
        }
    }
}

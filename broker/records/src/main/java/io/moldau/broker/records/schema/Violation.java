package io.moldau.broker.records.schema;

import io.moldau.broker.records.value.CodecException;
import org.jspecify.annotations.NullMarked;

/// Why a payload is not a record of its schema. It has no value of the record, so it can be logged.
///
/// @param field a path such as `items.0.price`; empty for the whole payload
/// @param cause one or more sentences
@NullMarked
public record Violation(String field, String cause) {
    public String message() {
        return field.isEmpty()
                ? cause
                : "Field %s: %s".formatted(CodecException.quote(field), cause);
    }
}

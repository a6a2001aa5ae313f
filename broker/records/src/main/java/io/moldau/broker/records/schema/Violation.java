package io.moldau.broker.records.schema;

import io.moldau.broker.records.value.CodecException;
import org.jspecify.annotations.NullMarked;

/// Why a payload is not a record of its schema. It has no value of the record, but it can have the
/// names of a JSON object's members.
///
/// @param field a path such as `items.0.price`; empty for the whole payload
/// @param cause one or more sentences
/// @param summary like [#message()], but with nothing that the record has supplied
@NullMarked
public record Violation(String field, String cause, String summary) {
    /// For a path whose names are those of the schema.
    public Violation(String field, String cause) {
        this(field, cause, message(field, cause));
    }

    Violation withSummary(String text) {
        return new Violation(field, cause, text);
    }

    public String message() {
        return message(field, cause);
    }

    private static String message(String field, String cause) {
        return field.isEmpty()
                ? cause
                : "Field %s: %s".formatted(CodecException.quote(field), cause);
    }
}

package io.moldau.broker.validation.rule;

import java.util.Locale;
import org.jspecify.annotations.NullMarked;

/// Why a record fails the validation of its topic.
///
/// @param part `key` or `value`
/// @param field a path such as `items.0.price`; empty if the part is invalid as a whole
/// @param message names the part and the field, for those who have the record
/// @param summary for all others, and for the log: it has nothing that the record has supplied
@NullMarked
public record InvalidRecord(
        String part, Cause cause, String field, String message, String summary) {
    public InvalidRecord(String part, Cause cause, String field, String message) {
        this(part, cause, field, message, message);
    }

    public enum Cause {
        /// Neither the bytes nor a header name a schema.
        NO_SCHEMA_ID,
        /// No version of the subject has the schema. A newer state of the registry may have one.
        UNKNOWN_SCHEMA,
        /// The bytes do not match the schema.
        PAYLOAD,
        /// The check needs more memory than it was given.
        TOO_LARGE;

        public String label() {
            return name().toLowerCase(Locale.ROOT);
        }
    }
}

package io.moldau.broker.records.schema;

import java.util.ArrayDeque;
import org.jspecify.annotations.NullMarked;

/// Ends a check. Each enclosing field adds its name while the stack unwinds, so that the check of a
/// valid payload keeps no path.
@NullMarked
final class InvalidPayload extends RuntimeException {
    private static final long serialVersionUID = 1;
    private static final int PATH_CHARS_MAX = 200;

    private final ArrayDeque<String> path = new ArrayDeque<>();

    InvalidPayload(String cause) {
        super(cause, null, false, false);
    }

    /// @param name of the field that encloses the path so far, or an index
    InvalidPayload in(Object name) {
        path.addFirst(name.toString());
        return this;
    }

    Violation violation() {
        var field = String.join(".", path).replaceAll("\\p{Cc}", "?");
        return new Violation(
                field.length() > PATH_CHARS_MAX
                        ? field.substring(0, PATH_CHARS_MAX) + "..."
                        : field,
                String.valueOf(getMessage()));
    }
}

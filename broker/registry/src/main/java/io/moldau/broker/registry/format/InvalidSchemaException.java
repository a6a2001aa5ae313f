package io.moldau.broker.registry.format;

import io.moldau.broker.records.value.CodecException;
import org.jspecify.annotations.NullMarked;

/// A text is not a schema of its type. The message says why, as a sentence.
@NullMarked
public final class InvalidSchemaException extends RuntimeException {
    private static final long serialVersionUID = 1;

    public InvalidSchemaException(String message) {
        super(message, null, false, false);
    }

    /// @param context a sentence without its period, which the library's reason completes
    public static InvalidSchemaException of(String context, Throwable cause) {
        return new InvalidSchemaException(
                String.valueOf(CodecException.of(context, cause).getMessage()));
    }
}

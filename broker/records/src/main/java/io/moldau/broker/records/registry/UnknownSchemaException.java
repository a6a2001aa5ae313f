package io.moldau.broker.records.registry;

import io.moldau.broker.records.value.CodecException;
import org.jspecify.annotations.NullMarked;

/// The registry has responded that it lacks a schema.
@NullMarked
public final class UnknownSchemaException extends CodecException {
    private static final long serialVersionUID = 1;

    UnknownSchemaException(String message) {
        super(message);
    }
}

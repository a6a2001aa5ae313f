package io.moldau.broker.records.registry;

import io.moldau.broker.records.value.CodecException;
import org.jspecify.annotations.NullMarked;

/// The registry has neither returned a schema nor said that it lacks it, so the records that name
/// it may be valid. Other schemas are not affected, unless it is a [RegistryUnavailableException].
@NullMarked
public sealed class SchemaLookupException extends CodecException
        permits RegistryUnavailableException, UnknownRouteException {
    private static final long serialVersionUID = 1;

    public SchemaLookupException(String message) {
        super(message);
    }
}

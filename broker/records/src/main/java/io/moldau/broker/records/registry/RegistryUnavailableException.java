package io.moldau.broker.records.registry;

import io.moldau.broker.records.value.CodecException;

/// The registry did not say whether it has a schema, so the same record may be decoded later.
public final class RegistryUnavailableException extends CodecException {
    private static final long serialVersionUID = 1;

    RegistryUnavailableException(String message) {
        super(message);
    }
}

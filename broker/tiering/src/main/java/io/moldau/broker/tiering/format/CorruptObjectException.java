package io.moldau.broker.tiering.format;

import java.io.IOException;

/// An object does not have the bytes that were uploaded.
public final class CorruptObjectException extends IOException {
    private static final long serialVersionUID = 1;

    CorruptObjectException(String message) {
        super(message);
    }
}

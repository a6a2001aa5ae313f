package io.moldau.broker.tiering.format;

import java.io.IOException;

/// The local segment that is being uploaded is corrupt or unreadable.
public final class InvalidRecordsException extends IOException {
    private static final long serialVersionUID = 1;

    private final long offset;

    InvalidRecordsException(long offset, String reason) {
        super("The local records at offset %s cannot be uploaded: %s".formatted(offset, reason));
        this.offset = offset;
    }

    public long offset() {
        return offset;
    }
}

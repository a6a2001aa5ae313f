package io.moldau.log.segment;

import java.io.IOException;
import java.io.Serial;
import java.io.UncheckedIOException;

/// Thrown if a read detects corruption. The log's owner takes the log out of service, and the
/// records that [#corruption()] identifies must be replicated again from another replica.
public final class CorruptLogException extends UncheckedIOException {
    @Serial private static final long serialVersionUID = 1;

    private final transient LogCorruption corruption;

    public CorruptLogException(LogCorruption corruption) {
        super(new IOException(corruption.toString()));
        this.corruption = corruption;
    }

    public LogCorruption corruption() {
        return corruption;
    }
}

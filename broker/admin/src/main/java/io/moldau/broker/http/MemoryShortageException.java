package io.moldau.broker.http;

import org.jspecify.annotations.NullMarked;

/// Ends a request with status 429, because there is no [HttpMemory] for it.
@NullMarked
public final class MemoryShortageException extends RuntimeException {
    static final String MESSAGE =
            "The node's memory for requests and responses is in use. Try again, with fewer large requests at a time.";

    private static final long serialVersionUID = 1;

    MemoryShortageException() {
        super(MESSAGE, null, false, false);
    }
}

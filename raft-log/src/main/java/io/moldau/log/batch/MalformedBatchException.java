package io.moldau.log.batch;

/// Thrown if the records of a batch cannot be parsed. Caught where the batch can be rejected.
public sealed class MalformedBatchException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    MalformedBatchException(String message) {
        // Omit the stack trace, so that a client cannot force a stack walk for every batch.
        super(message, null, false, false);
    }

    /// The records exceed a limit that fewer of them may not.
    static final class TooLarge extends MalformedBatchException {
        private static final long serialVersionUID = 1L;

        TooLarge(String message) {
            super(message);
        }
    }
}

package io.moldau.log.directory;

/// Thrown if another process holds the lock of a log directory. The message is shown to the
/// operator.
public final class DirectoryInUseException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    public DirectoryInUseException(String message) {
        super(message);
    }
}

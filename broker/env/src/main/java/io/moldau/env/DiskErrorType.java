package io.moldau.env;

/// The classification of a disk error.
public enum DiskErrorType {
    /// The disk is full, or the disk quota is exceeded.
    FULL,
    /// The process or the system has reached its limit of open files.
    TOO_MANY_FILES,
    /// Any other I/O error.
    FAILED;

    public static DiskErrorType of(Throwable error) {
        return switch (SystemError.of(error).orElse(SystemError.INPUT_OUTPUT)) {
            case NO_SPACE, QUOTA_EXCEEDED -> FULL;
            case TOO_MANY_FILES, TOO_MANY_FILES_IN_SYSTEM -> TOO_MANY_FILES;
            case INPUT_OUTPUT, ADDRESS_IN_USE -> FAILED;
        };
    }
}

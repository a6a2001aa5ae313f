package io.moldau.cli;

/// A command failure that the user can act on. The message is printed as one line.
final class CliException extends RuntimeException {
    private static final long serialVersionUID = 1;

    private final int exitStatus;

    CliException(int exitStatus, String sentence) {
        super(sentence);
        this.exitStatus = exitStatus;
    }

    static CliException failure(String sentence) {
        return new CliException(ExitStatus.FAILURE, sentence);
    }

    static CliException usage(String sentence) {
        return new CliException(ExitStatus.USAGE, sentence);
    }

    int exitStatus() {
        return exitStatus;
    }
}

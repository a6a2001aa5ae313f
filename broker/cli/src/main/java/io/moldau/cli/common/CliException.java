package io.moldau.cli.common;

import io.moldau.env.UrlSecrets;
import java.util.Optional;

/// A command failure that the user can act on. The message is printed as one line.
public final class CliException extends RuntimeException {
    private static final long serialVersionUID = 1;

    private final int exitStatus;

    public CliException(int exitStatus, String message) {
        super(message == null ? null : UrlSecrets.hide(message));
        this.exitStatus = exitStatus;
    }

    public static CliException failure(String message) {
        return new CliException(ExitStatus.FAILURE, message);
    }

    /// Throws a usage error if there is a problem.
    public static void rejectUsage(Optional<String> problem) {
        if (problem.isPresent()) {
            throw usage(problem.get());
        }
    }

    public static CliException usage(String message) {
        return new CliException(ExitStatus.USAGE, message);
    }

    public int exitStatus() {
        return exitStatus;
    }
}

package io.moldau.cli;

/// The exit statuses of the process. README.md lists the same values.
///
/// A node that fails to start or to keep running exits with the code of its
/// [reason][io.moldau.broker.app.ExitReason].
final class ExitStatus {
    static final int OK = 0;
    static final int FAILURE = 1;
    static final int USAGE = 2;
    static final int BAD_SETTING = 3;

    /// An [invariant][io.moldau.env.Invariant] was violated.
    static final int MISTAKE = 8;

    private ExitStatus() {}
}

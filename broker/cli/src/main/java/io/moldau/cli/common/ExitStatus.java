package io.moldau.cli.common;

/// The exit statuses of the process. docs/reference/commands.md lists the same values.
///
/// A node that fails to start or to keep running exits with the code of its
/// [reason][io.moldau.broker.app.exit.ExitReason].
public final class ExitStatus {
    public static final int OK = 0;
    public static final int FAILURE = 1;
    public static final int USAGE = 2;
    public static final int BAD_SETTING = 3;

    /// An [invariant][io.moldau.env.Invariant] was violated.
    public static final int INVARIANT_VIOLATION = 8;

    /// `cluster health`: the cluster has lost redundancy or capacity.
    public static final int DEGRADED = 9;

    /// `cluster health`: the cluster rejects some reads or writes.
    public static final int UNAVAILABLE = 10;

    /// `apply`, `link verify`, `cluster check` and `schemas validate`: nothing wrong was found, but
    /// something could not be checked. `chaos soak`: the run was too short.
    public static final int UNCHECKED = 11;

    /// `nodes check-removal`, `check-restart` and `await-safe-to-stop`: stopping a node would lose
    /// replicas or the quorum.
    public static final int NOT_REMOVABLE = 12;

    /// `cluster check`: a check has failed.
    public static final int NOT_READY = 13;

    /// `apply --check`: the cluster differs from the files.
    public static final int DRIFT = 14;

    private ExitStatus() {}
}

package io.moldau.cli.backup;

import io.moldau.cli.backup.client.BackupClient;
import io.moldau.cli.common.ClientOptions;
import io.moldau.cli.common.ExitStatus;
import io.moldau.cli.common.FormattedCommand;
import io.moldau.cli.common.ProgressLine;
import io.moldau.cli.common.SignalNotice;
import io.moldau.proto.backup.BackupCall;
import io.moldau.proto.backup.BackupReply;
import java.time.Duration;
import picocli.CommandLine.Mixin;

/// A command that changes the backups or the store of a running cluster, and may wait for the
/// result.
public abstract class ClusterBackupCommand extends FormattedCommand {
    protected static final Duration POLL_INTERVAL = Duration.ofMillis(100);

    private static final int SLOW_REQUEST_TIMEOUT_MS = 3_600_000;

    @Mixin private ClientOptions connection;

    protected interface Wait<T> {
        T run(ProgressLine progress) throws InterruptedException;
    }

    protected abstract void run(BackupClient client) throws InterruptedException;

    @Override
    protected final int run() throws InterruptedException {
        try (var client = new BackupClient(connection)) {
            run(client);
            return ExitStatus.OK;
        }
    }

    /// Sends a request for which the node may have to read many objects.
    protected final BackupReply sendAndWait(BackupCall.Builder call) throws InterruptedException {
        try (var client = new BackupClient(connection, SLOW_REQUEST_TIMEOUT_MS)) {
            return client.send(call);
        }
    }

    /// @param onSignal is printed if Ctrl-C ends the wait
    protected final <T> T await(String onSignal, Wait<T> wait) throws InterruptedException {
        var progress = new ProgressLine(asJson() ? session().withoutTerminal() : session());
        try (var _ = new SignalNotice(session(), onSignal)) {
            return wait.run(progress);
        } finally {
            progress.clear();
        }
    }
}

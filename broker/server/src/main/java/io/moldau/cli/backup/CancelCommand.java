package io.moldau.cli.backup;

import io.moldau.cli.backup.client.BackupClient;
import io.moldau.proto.backup.BackupCall;
import io.moldau.proto.backup.Cancellation;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

@Command(
        name = "cancel",
        description =
                "Give up the backup or the restore that is in progress. Earlier backups stay valid.")
final class CancelCommand extends ClusterBackupCommand {
    enum Work {
        BACKUP,
        RESTORE
    }

    @Parameters(
            paramLabel = "backup|restore",
            arity = "0..1",
            description = "which of the two, if both are in progress")
    private @Nullable Work work;

    @Override
    protected void run(BackupClient client) throws InterruptedException {
        var kind =
                switch (work) {
                    case null -> Cancellation.CANCEL_ANY;
                    case BACKUP -> Cancellation.CANCEL_BACKUP;
                    case RESTORE -> Cancellation.CANCEL_RESTORE;
                };
        var reply = client.send(BackupCall.newBuilder().setCancel(kind));
        var cancelled = reply.getCancelled() == Cancellation.CANCEL_BACKUP ? "backup" : "restore";
        if (asJson()) {
            printJson(Map.of("cancelled", cancelled));
        }
        printStatus("Cancelled the %s.".formatted(cancelled));
    }
}

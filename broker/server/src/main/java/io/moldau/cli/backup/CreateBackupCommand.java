package io.moldau.cli.backup;

import io.moldau.broker.backup.format.BackupKeys;
import io.moldau.cli.backup.client.BackupClient;
import io.moldau.cli.common.CliException;
import io.moldau.cli.common.Poller;
import io.moldau.cli.common.ProgressLine;
import io.moldau.env.UnitFormat;
import io.moldau.proto.backup.Backup;
import io.moldau.proto.backup.BackupCall;
import io.moldau.proto.backup.BackupState;
import io.moldau.proto.backup.CreateBackup;
import io.moldau.proto.backup.Failure;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
        name = "create",
        description =
                "Create a backup, and wait until it is complete. It has every record that was acknowledged before it began. If some cannot be backed up, it names them, keeps the rest, and exits with 1.")
final class CreateBackupCommand extends ClusterBackupCommand {
    @Option(
            names = "--topic",
            paramLabel = "TOPIC",
            description = "only the records of this topic; repeatable (default: all topics)")
    private final List<String> topics = new ArrayList<>();

    @Option(
            names = "--full",
            description = "upload all local records, even those that earlier backups have")
    private boolean full;

    @Option(names = "--no-wait", description = "return as soon as the backup is requested")
    private boolean noWait;

    @Override
    protected void run(BackupClient client) throws InterruptedException {
        long requestId = request(client);
        if (noWait) {
            if (asJson()) {
                printJson(Map.of("state", "requested"));
            }
            printStatus(
                    "The backup is requested, and is not complete yet. 'moldau backup list' shows its progress.");
            return;
        }
        client.discoverBrokers();
        var backup =
                await(
                        "The backup continues. 'moldau backup list' shows its progress, and 'moldau backup cancel' ends it.",
                        progress -> awaitBackup(client, requestId, progress));
        if (asJson()) {
            printJson(BackupText.fields(backup));
        }
        if (backup.getGapCount() > 0) {
            BackupText.gaps(backup).forEach(this::printNotice);
            throw CliException.failure(
                    "The backup %s is incomplete: it lacks the records named above. It has the rest, which can be restored with --skip-topic or --skip-range. Correct the cause and create another."
                            .formatted(BackupKeys.idOf(backup)));
        }
        printStatus(
                "Created the backup %s: %s. Uploaded %s in %s."
                        .formatted(
                                BackupKeys.idOf(backup),
                                BackupText.extent(backup),
                                UnitFormat.size(backup.getUploadedBytes()),
                                UnitFormat.duration(
                                        Math.max(
                                                0,
                                                backup.getCompletedMs() - backup.getBegunMs()))));
    }

    /// A backup in progress lacks the latest records, so this waits for its end.
    private long request(BackupClient client) throws InterruptedException {
        var call =
                BackupCall.newBuilder()
                        .setCreate(CreateBackup.newBuilder().addAllTopics(topics).setFull(full));
        while (true) {
            var reply = client.send(call);
            if (!reply.getBusy()) {
                return reply.getRequestId();
            }
            if (noWait) {
                throw CliException.failure(reply.getError());
            }
            printNotice("Another backup is in progress. This one begins after it.");
            var _ =
                    await(
                            "No backup was requested, and the other one continues.",
                            progress -> awaitIdle(client, progress));
        }
    }

    private static BackupState awaitIdle(BackupClient client, ProgressLine progress)
            throws InterruptedException {
        while (true) {
            Thread.sleep(POLL_INTERVAL);
            var state = client.listAfter(Long.MAX_VALUE).getState();
            if (!state.hasRequest()) {
                return state;
            }
            progress.show(BackupText.backupProgress(state));
        }
    }

    private Backup awaitBackup(BackupClient client, long requestId, ProgressLine progress)
            throws InterruptedException {
        long afterNumber = 0;
        var shown = Failure.getDefaultInstance();
        var poller = Poller.following(POLL_INTERVAL);
        while (true) {
            var listing = client.listAfter(afterNumber);
            var state = listing.getState();
            var failure =
                    state.getFailure().getRequestId() == requestId ? state.getFailure() : shown;
            var backup =
                    listing.getBackupsList().stream()
                            .filter(each -> each.getRequest().getId() == requestId)
                            .findFirst()
                            .orElse(null);
            if (backup != null) {
                switch (backup.getState()) {
                    case COMPLETE -> {
                        return backup;
                    }
                    case PUBLISHING ->
                            progress.show(
                                    "Writing the manifest; 'moldau cluster health' shows any failure");
                    case DELETING, UNRECOGNIZED ->
                            throw CliException.failure(
                                    "The backup %s is being deleted."
                                            .formatted(BackupKeys.idOf(backup)));
                }
            } else if (!state.hasRequest() || state.getRequest().getId() != requestId) {
                throw CliException.failure(
                        "The backup was given up. "
                                + (failure.getReason().isEmpty()
                                        ? "The brokers' logs have the reason."
                                        : failure.getReason()));
            } else {
                if (!failure.equals(shown)) {
                    shown = failure;
                    progress.clear();
                    printNotice(
                            "Attempt %s has failed and is repeated. %s"
                                    .formatted(
                                            state.getRequest().getFailures(), failure.getReason()));
                }
                afterNumber =
                        listing.getBackupsList().stream()
                                .mapToLong(Backup::getNumber)
                                .max()
                                .orElse(afterNumber);
                progress.show(BackupText.backupProgress(state));
            }
            poller.awaitNext();
        }
    }
}

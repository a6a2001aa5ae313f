package io.moldau.cli.remote;

import io.moldau.cli.backup.client.BackupClient;
import io.moldau.cli.common.CliException;
import io.moldau.cli.common.ProgressLine;
import io.moldau.proto.tiering.StoreCall;
import io.moldau.proto.tiering.StoreMove;
import io.moldau.proto.tiering.StoreStatus;
import java.util.Map;
import java.util.TreeMap;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
        name = "move",
        description =
                "Copy the cluster's tiered segments and backups to the brokers' remote.storage.next.url, and continue there. Clients are not interrupted, and the former store is not emptied.")
final class MoveStoreCommand extends ClusterStoreCommand {
    static final String NEXT_STEPS =
            "On every broker, rename the settings remote.storage.next.* to remote.storage.*, and restart it. Then you can delete the objects in the former store.";

    @Option(names = "--no-wait", description = "return as soon as the move has begun")
    private boolean noWait;

    @Option(
            names = "--cancel",
            description = "end the move in progress, and keep the current store")
    private boolean cancel;

    @Override
    protected void run(BackupClient client) throws InterruptedException {
        var status = send(client, StoreCall.newBuilder().setMove(!cancel)).getStatus();
        if (cancel) {
            report(
                    Map.of("state", "cancelled"),
                    "Cancelled the move. The copied objects stay in the target, and another move reuses them.");
            return;
        }
        if (noWait) {
            report(
                    Map.of("state", "moving"),
                    "The move has begun, and is not complete yet. 'moldau remote status' shows its progress.");
            return;
        }
        client.discoverBrokers();
        var move =
                await(
                        "The move continues. 'moldau remote status' shows its progress, and 'moldau remote move --cancel' ends it.",
                        progress -> awaitEnd(client, status, progress));
        report(
                Map.of(
                        "state",
                        "complete",
                        "store",
                        status.getNextUrl(),
                        "copiedObjects",
                        move.getProgress().getCopiedObjects(),
                        "copiedBytes",
                        move.getProgress().getCopiedBytes()),
                "Moved to %s, and copied %s. %s"
                        .formatted(status.getNextUrl(), copied(move.getProgress()), NEXT_STEPS));
    }

    private void report(Map<String, Object> fields, String text) {
        if (asJson()) {
            printJson(new TreeMap<>(fields));
        }
        printStatus(text);
    }

    private StoreMove awaitEnd(BackupClient client, StoreStatus begun, ProgressLine progress)
            throws InterruptedException {
        var shown = "";
        var status = begun;
        for (; status.getMetadata().hasMove(); status = status(client)) {
            var problem = status.getMetadata().getMove().getProgress().getProblem();
            if (!problem.isEmpty() && !problem.equals(shown)) {
                progress.clear();
                printNotice("The copy has failed and is repeated: %s.".formatted(problem));
            }
            shown = problem;
            progress.show(describeMove(status));
            Thread.sleep(POLL_INTERVAL);
        }
        if (status.getMetadata().hasFailedMove()) {
            throw CliException.failure(
                    "The cluster has not moved. "
                            + status.getMetadata().getFailedMove().getError());
        }
        return status.getMetadata().getCompletedMove();
    }
}

package io.moldau.cli.remote;

import io.moldau.cli.backup.client.BackupClient;
import io.moldau.cli.common.CliException;
import io.moldau.cli.common.Confirmation;
import io.moldau.cli.common.ProgressLine;
import io.moldau.cli.text.Words;
import io.moldau.env.UnitFormat;
import io.moldau.proto.backup.BackupCall;
import io.moldau.proto.tiering.StoreCall;
import io.moldau.proto.tiering.StoreStatus;
import io.moldau.proto.tiering.StoreSurvey;
import io.moldau.proto.tiering.TakeoverCall;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
        name = "take-over",
        description =
                "Make this cluster the only owner of the objects under its ID: after a copy of the cluster has used the store, or to continue with another store when the original is lost.")
final class TakeOverCommand extends ClusterStoreCommand {
    private static final String CONFIRMATION = "take-over";

    /// A node proves the ownership in three periods, and one more for each that it waits its turn.
    private static final int TIMEOUT_PERIODS = 10;

    private static final Duration TIMEOUT_MIN = Duration.ofSeconds(60);

    @Option(
            names = "--accept-loss",
            description = "continue although the store lacks segments or backups")
    private boolean acceptLoss;

    @Option(names = "--dry-run", description = "only compare the store with the metadata")
    private boolean dryRun;

    @Option(
            names = {"-y", "--yes"},
            description = "do not ask")
    private boolean yes;

    @Override
    protected void run(BackupClient client) throws InterruptedException {
        var reply = send(client, call(true));
        var survey = reply.getSurvey();
        var consequences = consequences(reply.getStatus().getUrl(), survey);
        consequences.forEach(this::printStatus);
        if (!dryRun) {
            if (!yes) {
                if (asJson()) {
                    consequences.forEach(this::printNotice);
                }
                Confirmation.require(session(), CONFIRMATION);
                var now = send(client, call(true));
                if (!consequences(now.getStatus().getUrl(), now.getSurvey()).equals(consequences)) {
                    throw CliException.failure(
                            "The store has changed since it was shown, so nothing was changed. Check that no other cluster uses it, and run the command again.");
                }
            }
            printStatus(
                    "Checking for %s that no other cluster uses the store."
                            .formatted(UnitFormat.duration(4 * reply.getStatus().getPeriodMs())));
            survey =
                    sendAndWait(BackupCall.newBuilder().setStore(call(false)))
                            .getStore()
                            .getSurvey();
            var _ =
                    await(
                            "The cluster has written its claim. 'moldau remote status' shows whether another cluster objects.",
                            progress -> awaitOwned(client, progress));
        }
        if (asJson()) {
            printJson(
                    new TreeMap<>(
                            Map.of(
                                    "store", reply.getStatus().getUrl(),
                                    "changed", !dryRun,
                                    "damagedPartitionCount", survey.getDamagedPartitionCount(),
                                    "damagedPartitions", survey.getDamagedPartitionsList(),
                                    "lostBackups", survey.getTakeover().getLostBackupsCount(),
                                    "unknownBackups", survey.getUnknownBackups(),
                                    "unknownSegments", survey.getUnknownSegments())));
        }
        printStatus(
                dryRun
                        ? "Nothing was changed."
                        : "This cluster owns the store, and no other cluster has objected.");
    }

    private StoreCall.Builder call(boolean isDryRun) {
        return StoreCall.newBuilder()
                .setTakeOver(
                        TakeoverCall.newBuilder().setDryRun(isDryRun).setAcceptLoss(acceptLoss));
    }

    private static List<String> consequences(String url, StoreSurvey survey) {
        var lines = new ArrayList<String>();
        lines.add(
                "This cluster will delete objects in %s that another cluster with its ID may need."
                        .formatted(url));
        if (survey.getUnknownSegments() > 0) {
            lines.add(
                    "The store has %s after this cluster's tiered end offsets. Those of another cluster are deleted unless a backup needs them. If this cluster runs on older copies of its disks, 'moldau recover' adopts them instead."
                            .formatted(Words.count(survey.getUnknownSegments(), "segment")));
        }
        if (survey.getUnknownBackups() > 0) {
            lines.add(
                    "It adopts %s of the other cluster."
                            .formatted(Words.count(survey.getUnknownBackups(), "backup")));
        }
        if (survey.getDamagedPartitionCount() > 0) {
            lines.add(
                    "The store lacks segments of %s (%s). Consumers cannot read their records; 'moldau topics trim' skips them."
                            .formatted(
                                    Words.count(survey.getDamagedPartitionCount(), "partition"),
                                    String.join(", ", survey.getDamagedPartitionsList())
                                            + (survey.getDamagedPartitionsCount()
                                                            < survey.getDamagedPartitionCount()
                                                    ? ", and more"
                                                    : "")));
        }
        if (survey.getTakeover().getLostBackupsCount() > 0) {
            lines.add(
                    "The store lacks %s, which the cluster forgets."
                            .formatted(
                                    Words.count(
                                            survey.getTakeover().getLostBackupsCount(), "backup")));
        }
        return lines;
    }

    /// A node may still report the problem from before the claim, so a conflict counts only if it
    /// lasts.
    private static StoreStatus awaitOwned(BackupClient client, ProgressLine progress)
            throws InterruptedException {
        long startNanos = System.nanoTime();
        while (true) {
            var status = status(client);
            var waited = Duration.ofNanos(System.nanoTime() - startNanos);
            if (status.getState() == StoreStatus.State.OWNED
                    || status.getState() == StoreStatus.State.UNUSED) {
                return status;
            }
            if (!status.getProblem().isEmpty() && waited.toMillis() > 3 * status.getPeriodMs()) {
                throw CliException.failure(
                        "The cluster has written its claim, but does not own the store. %s."
                                .formatted(status.getProblem()));
            }
            if (waited.toMillis()
                    > TIMEOUT_MIN.toMillis() + TIMEOUT_PERIODS * status.getPeriodMs()) {
                throw CliException.failure(
                        "The cluster has written its claim, but node %s has not confirmed it. See 'moldau cluster health'."
                                .formatted(status.getNodeId()));
            }
            progress.show("Waiting for an objection of another cluster");
            Thread.sleep(POLL_INTERVAL);
        }
    }
}

package io.moldau.cli.admin;

import io.moldau.broker.admin.json.JsonType;
import io.moldau.broker.admin.model.ClusterModel.Problem;
import io.moldau.broker.admin.model.ProblemKind;
import io.moldau.broker.admin.model.ProblemKind.Health;
import io.moldau.cli.backup.client.BackupClient;
import io.moldau.cli.common.AdminCommand;
import io.moldau.cli.common.CliException;
import io.moldau.cli.common.DurationConverter;
import io.moldau.cli.common.ExitStatus;
import io.moldau.cli.common.Poller;
import io.moldau.cli.text.Table;
import io.moldau.env.UnitFormat;
import io.moldau.proto.backup.BackupListing;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
        name = "health",
        description =
                "List the cluster's problems. The exit status is 0 if the cluster is healthy, 9 if it is degraded, and 10 if it rejects some reads or writes. Without --strict, a warning does not change it, even if the object store or the backups fail.")
final class HealthCommand extends AdminCommand {
    private static final Duration POLL_INTERVAL = Duration.ofMillis(500);
    private static final int BACKUPS_TIMEOUT_MS = 2_000;

    @Option(
            names = "--wait",
            paramLabel = "SECONDS",
            description =
                    "wait up to this long until the cluster is healthy, as between the steps of a rolling restart",
            converter = DurationConverter.Seconds.class)
    private double waitSeconds;

    @Option(
            names = "--strict",
            description =
                    "count every failure as degraded: of the object store, uploads, backups, links or the audit log, an expired certificate, and checks that could not be made")
    private boolean strict;

    private Health health = Health.HEALTHY;
    private Poller poller;
    private String reported = "";

    /// Also waits for a node that is starting.
    @Override
    protected Admin connect() throws InterruptedException {
        poller = new Poller(POLL_INTERVAL, waitSeconds);
        for (; ; poller.awaitNext()) {
            try {
                return super.connect();
            } catch (CliException failure) {
                if (failure.exitStatus() != ExitStatus.FAILURE || poller.isLastAttempt()) {
                    throw failure;
                }
                reportWait(failure.getMessage());
            }
        }
    }

    private void reportWait(String cause) {
        if (!reported.equals(cause)) {
            reported = cause;
            printNotice("Waiting. " + cause);
        }
    }

    @Override
    protected void run(Admin admin) throws Exception {
        var reader = new ProblemReader(admin, client().properties(Map.of()));
        for (; ; poller.awaitNext()) {
            var result = reader.read();
            var worst = result.causes().stream().max(Comparator.comparing(this::healthOf));
            health = worst.map(this::healthOf).orElse(Health.HEALTHY);
            var cause = worst.map(Problem::message).orElse("");
            if (strict && health == Health.HEALTHY && !result.omission().isEmpty()) {
                health = Health.DEGRADED;
                cause = result.omission();
            }
            if (health == Health.HEALTHY || poller.isLastAttempt()) {
                print(result);
                return;
            }
            reportWait(cause);
        }
    }

    private Health healthOf(Problem problem) {
        var own = ProblemKind.healthOf(problem);
        return strict && own == Health.HEALTHY && ProblemKind.isFailure(problem)
                ? Health.DEGRADED
                : own;
    }

    private static String checkOf(Problem problem) {
        return ProblemKind.of(problem).map(kind -> kind.check).orElse(problem.kind());
    }

    @Override
    protected int exitStatus() {
        return switch (health) {
            case HEALTHY -> ExitStatus.OK;
            case DEGRADED -> ExitStatus.DEGRADED;
            case UNAVAILABLE -> ExitStatus.UNAVAILABLE;
        };
    }

    private void print(ProblemReader.Result result) {
        var table = tableOf(asJson() ? result.problems() : result.causes());
        var status = JsonType.nameOf(health);
        // Without a controller, the node would wait for one.
        var backups =
                result.problems().stream()
                                .anyMatch(problem ->
                                        problem.kind().equals(ProblemKind.NO_CONTROLLER.id()))
                        ? Optional.<BackupListing>empty()
                        : BackupClient.findState(client(), BACKUPS_TIMEOUT_MS);
        var backupAgeMs =
                backups.filter(listing -> listing.getLastBegunMs() > 0)
                        .map(listing -> Math.max(0, listing.getNowMs() - listing.getLastBegunMs()));
        if (asJson()) {
            var fields = new LinkedHashMap<String, Object>();
            fields.put("status", status);
            fields.put("problems", table.asObjects());
            backupAgeMs.ifPresent(ageMs -> fields.put("lastBackupAgeMs", ageMs));
            printJson(fields);
        } else {
            var extent = health == Health.UNAVAILABLE ? "partly or wholly " : "";
            printStatus("The cluster is " + extent + status + ".");
            if (health == Health.HEALTHY
                    && result.problems().stream().anyMatch(ProblemKind::isFailure)) {
                printStatus(
                        "It serves all requests, but has failures that need attention. With --strict, they change the exit status.");
            }
            if (backupAgeMs.isPresent()) {
                printStatus(
                        "The last complete backup began %s ago."
                                .formatted(UnitFormat.duration(backupAgeMs.get())));
            } else if (backups.filter(BackupListing::getHasKey).isPresent()) {
                printStatus("There is no complete backup.");
            }
            if (!table.isEmpty()) {
                print(table, "");
            }
        }
        if (!result.omission().isEmpty()) {
            printNotice("moldau: " + result.omission());
        }
    }

    /// The nodes that fail the same check share a row, which counts them.
    static Table tableOf(List<Problem> problems) {
        var rows = new LinkedHashMap<String, List<Problem>>();
        for (var problem : withAllUnderReplicated(problems)) {
            var key = checkOf(problem) + (problem.node() == null ? problem.message() : "");
            rows.computeIfAbsent(key, _ -> new ArrayList<>()).add(problem);
        }
        var table = new Table("status", "check", "count", "message");
        for (var row : rows.values()) {
            var first = row.getFirst();
            int nodes = (int) row.stream().map(Problem::node).distinct().count();
            table.row(
                    ProblemKind.healthOf(first) == Health.HEALTHY
                            ? "warning"
                            : JsonType.nameOf(ProblemKind.healthOf(first)),
                    checkOf(first),
                    Objects.requireNonNullElse(first.partitions(), nodes),
                    row.stream().map(Problem::message).collect(Collectors.joining(" ")));
        }
        return table;
    }

    /// The check `under-replicated-partitions` also counts the partitions under min ISR.
    private static List<Problem> withAllUnderReplicated(List<Problem> problems) {
        var kind = ProblemKind.UNDER_REPLICATED;
        var kinds = List.of(kind.id(), ProblemKind.UNDER_MIN_ISR.id());
        var counted = problems.stream().filter(problem -> kinds.contains(problem.kind())).toList();
        if (counted.isEmpty()) {
            return problems;
        }
        var message = counted.stream().map(Problem::message).collect(Collectors.joining(" "));
        int partitions = counted.stream().mapToInt(Problem::partitions).sum();
        var all = new ArrayList<>(problems);
        int last = all.indexOf(counted.getLast());
        all.add(
                last + 1,
                new Problem(kind.severity, kind.id(), message, null, null, null, partitions));
        all.subList(0, last + 1).removeIf(problem -> problem.kind().equals(kind.id()));
        return all;
    }
}

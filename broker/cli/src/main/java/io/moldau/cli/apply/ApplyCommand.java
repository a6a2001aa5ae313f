package io.moldau.cli.apply;

import io.moldau.broker.records.registry.RegistryUnavailableException;
import io.moldau.cli.apply.file.Ownership;
import io.moldau.cli.apply.file.Setup;
import io.moldau.cli.common.CliErrors;
import io.moldau.cli.common.CliException;
import io.moldau.cli.common.ClientOptions;
import io.moldau.cli.common.Confirmation;
import io.moldau.cli.common.DurationConverter;
import io.moldau.cli.common.ExitStatus;
import io.moldau.cli.common.FormattedCommand;
import io.moldau.cli.common.Poller;
import io.moldau.cli.common.ProgressLine;
import io.moldau.cli.common.SignalNotice;
import io.moldau.cli.endpoint.ListenerAccess;
import io.moldau.cli.endpoint.ListenerRegistry;
import io.moldau.cli.text.Table;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.kafka.common.errors.InvalidReplicationFactorException;
import org.apache.kafka.common.errors.RetriableException;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// Makes a cluster match a [Setup], compares the two, or exports a cluster as one.
@NullMarked
@Command(
        name = "apply",
        description = {
            "Make the cluster match YAML or JSON files of topics, users, ACLs, quotas, schemas and settings.",
            "It also checks for drift, and exports a cluster as such files."
        })
public final class ApplyCommand extends FormattedCommand {
    private static final Duration RETRY_BACKOFF = Duration.ofSeconds(1);

    @Parameters(
            paramLabel = "PATH",
            arity = "0..*",
            description = "files, and directories with .yaml, .yml and .json files")
    private List<Path> paths = new ArrayList<>();

    @Option(
            names = "--dry-run",
            description =
                    "change nothing; show what would change, and what the cluster would reject")
    private boolean dryRun;

    @Option(
            names = "--check",
            description =
                    "only read; exit with 14 if the cluster differs, and with 11 if a part cannot be checked")
    private boolean check;

    @Option(names = "--prune", description = "also remove what the files own but do not list")
    private boolean prune;

    @Option(
            names = "--yes",
            description = "do not ask before deleting topics, subjects, users or stored records")
    private boolean yes;

    @Option(names = "--skip-passwords", description = "do not read, compare or set passwords")
    private boolean skipsPasswords;

    @Option(
            names = "--wait",
            paramLabel = "SECONDS",
            description =
                    "retry for up to this long while the cluster is unreachable or has too few brokers",
            converter = DurationConverter.Seconds.class)
    private double waitSeconds;

    @Option(
            names = "--export",
            paramLabel = "DIRECTORY",
            description =
                    "write the cluster's set-up, without secrets, to a new or empty directory")
    private @Nullable Path exportDirectory;

    @Option(
            names = "--owns",
            paramLabel = "PATTERN",
            description = "export only these names, such as 'payments-*'; repeatable")
    private List<String> exportPatterns = new ArrayList<>();

    @Mixin private ClientOptions client = new ClientOptions();

    private final Set<String> confirmed = new HashSet<>();

    private interface ClusterAction {
        void run(ClusterReader cluster) throws Exception;
    }

    @Override
    protected int run() throws Exception {
        checkOptions();
        if (exportDirectory != null) {
            return export(exportDirectory);
        }
        var setup = Setup.read(paths, !skipsPasswords);
        if (prune && !setup.ownership().isDeclared()) {
            throw CliException.usage(
                    "--prune removes only what the files own, but none has 'owns'. Add a line such as: owns: [payments-*]");
        }
        var report = new ApplyReport(mode());
        try {
            applyWithRetries(setup, report);
        } catch (Exception failure) {
            report.keepOnlyChanges();
            printRows(report);
            throw failure;
        }
        printRows(report);
        printNotice(report.summary());
        return report.exitStatus(setup.ownership().isDeclared());
    }

    private void checkOptions() {
        if (exportDirectory != null) {
            if (!paths.isEmpty() || dryRun || check || prune) {
                throw CliException.usage(
                        "--export takes no other path, and not --dry-run, --check or --prune.");
            }
        } else if (paths.isEmpty()) {
            throw CliException.usage(
                    "Specify the files or directories to apply, or --export DIRECTORY.");
        } else if (paths.contains(Path.of(""))) {
            throw CliException.usage("A path is empty. For the current directory, write a dot.");
        } else if (!exportPatterns.isEmpty()) {
            throw CliException.usage(
                    "--owns needs --export. To apply files, write 'owns' in them.");
        }
    }

    private Plan.Mode mode() {
        if (check) {
            return Plan.Mode.CHECK;
        }
        return dryRun ? Plan.Mode.DRY_RUN : Plan.Mode.APPLY;
    }

    private void printRows(ApplyReport report) {
        var table = report.table(asJson());
        if (asJson() || !table.isEmpty()) {
            print(table, "");
        }
        session().rawOut().flush();
        report.failures().forEach(failure -> printNotice("moldau: " + Table.printable(failure)));
    }

    private void connected(ClusterAction action) throws Exception {
        var progress = new ProgressLine(asJson() ? session().withoutTerminal() : session());
        try (var admin = client.admin()) {
            var settings = client.properties(Map.of());
            try (var registry = new ListenerRegistry(settings)) {
                action.run(
                        new ClusterReader(
                                admin, registry, new ListenerAccess(admin, settings), progress));
            }
        } finally {
            progress.clear();
        }
    }

    private void applyWithRetries(Setup setup, ApplyReport report) throws Exception {
        var reported = "";
        for (var poller = new Poller(RETRY_BACKOFF, waitSeconds); ; poller.awaitNext()) {
            boolean mayRetry = !poller.isLastAttempt();
            var isConnected = new AtomicBoolean();
            try {
                connected(cluster -> {
                    isConnected.set(true);
                    apply(setup, cluster, report, mayRetry);
                });
                return;
            } catch (CliException | ExecutionException | RegistryUnavailableException failure) {
                if (!mayRetry || !isTemporary(failure, isConnected.get())) {
                    throw failure;
                }
                report.keepOnlyChanges();
                var reason = String.valueOf(CliErrors.toCliException(failure).getMessage());
                if (!reason.equals(reported)) {
                    printNotice("Waiting. " + reason);
                    reported = reason;
                }
            }
        }
    }

    private static boolean isTemporary(Exception failure, boolean isConnected) {
        return failure instanceof CliException checked
                ? checked.exitStatus() == ExitStatus.FAILURE && !isConnected
                : failure instanceof RegistryUnavailableException
                        || failure.getCause() instanceof RetriableException
                        || failure.getCause() instanceof InvalidReplicationFactorException;
    }

    private void apply(Setup setup, ClusterReader cluster, ApplyReport report, boolean mayRetry)
            throws Exception {
        var refusal = check ? Optional.<String>empty() : client.pairRefusal();
        if (refusal.isPresent()) {
            throw CliException.failure(
                    "Nothing was changed. Apply the files to the primary. " + refusal.get());
        }
        var plan = new Plan(setup.ownership(), mode(), prune);
        var registry = new SubjectClient(cluster.registry(), setup.subjects());
        var settings = new SettingsPlanner(setup, cluster, plan);
        settings.planCluster();
        new TopicPlanner(setup, cluster, plan).planAll();
        settings.planGroups();
        new SchemaPlanner(setup, cluster, registry, plan).planAll();
        new QuotaPlanner(setup, cluster, plan).planAll();
        new UserPlanner(setup, cluster, plan).planAll();

        var deletions = check ? new Deletions(Map.of(), List.of()) : Deletions.of(plan, cluster);
        plan.notes().forEach(report::add);
        if (check) {
            plan.changes().forEach(change -> report.planned(change, deletions));
            return;
        }
        cluster.progress().clear();
        confirm(deletions.warnings());
        var notice =
                dryRun
                        ? "Interrupted. Nothing was changed."
                        : "Interrupted. Some changes may have been made. Run the command again to make the others.";
        try (var _ = new SignalNotice(session(), notice)) {
            new PlanExecutor(plan, deletions, cluster, registry, report).run(mayRetry);
        }
    }

    /// A repeated attempt asks only about what is new.
    private void confirm(List<String> warnings) {
        var unconfirmed = warnings.stream().filter(confirmed::add).toList();
        unconfirmed.forEach(this::printNotice);
        if (!unconfirmed.isEmpty() && !yes && !dryRun) {
            Confirmation.require(session(), "delete");
        }
    }

    private int export(Path directory) throws Exception {
        var export =
                new SetupExport(
                        directory,
                        exportPatterns.isEmpty() ? List.of(Ownership.ALL) : exportPatterns);
        connected(export::read);
        export.write();
        print(export.counts(), "");
        session().rawOut().flush();
        export.omissions().forEach(omission -> printNotice("moldau: " + omission));
        printNotice("Wrote %s, without passwords.".formatted(export.file()));
        return export.omissions().isEmpty() ? ExitStatus.OK : ExitStatus.UNCHECKED;
    }
}

package io.moldau.cli.node;

import io.moldau.broker.app.check.MissingMounts;
import io.moldau.broker.app.exit.ExitReason;
import io.moldau.broker.kafkaimport.ImportException;
import io.moldau.broker.kafkaimport.ImportPlan;
import io.moldau.broker.kafkaimport.ImportPlanner;
import io.moldau.broker.kafkaimport.ImportTargets;
import io.moldau.broker.kafkaimport.ImportWriter;
import io.moldau.broker.kafkaimport.KafkaNode;
import io.moldau.cli.common.CliException;
import io.moldau.cli.common.ClientOptions;
import io.moldau.cli.common.ExitStatus;
import io.moldau.cli.common.FormattedCommand;
import io.moldau.cli.link.ComparisonOutput;
import io.moldau.env.UnitFormat;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongConsumer;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
        name = "import",
        description = {
            "Import the directories of a stopped Kafka node, with the same offsets.",
            "Run it on each node, and then moldau start with Kafka's settings and the new directory.",
            "Kafka's directories are never changed. An interrupted import can be repeated."
        })
public final class KafkaImportCommand extends FormattedCommand {
    private static final long PROGRESS_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(2);

    @Option(
            names = "--from",
            paramLabel = "DIR",
            split = ",",
            required = true,
            description = "Kafka's directories on this node: all of log.dirs, and metadata.log.dir")
    private List<Path> from;

    @Option(
            names = {"-d", "--data"},
            paramLabel = "DIR",
            split = ",",
            description =
                    "new data directory, or one for each of Kafka's log.dirs; on the same file system, segments are hard-linked. Required except with --verify")
    private List<Path> data = List.of();

    @Option(
            names = "--metadata-dir",
            paramLabel = "DIR",
            description =
                    "new metadata directory (metadata.log.dir); by default the first of --data")
    private Path metadataDir;

    @Option(
            names = "--dry-run",
            description = "list what would be imported and what cannot be; write nothing")
    private boolean dryRun;

    @Option(
            names = "--copy",
            description = "copy all files instead of hard-linking closed segments")
    private boolean copy;

    @Option(
            names = "--without-node",
            paramLabel = "ID",
            split = ",",
            description = "Kafka node that is lost; the first start does not wait for it")
    private List<Integer> absentNodes = List.of();

    @Option(
            names = "--ignore-setting",
            paramLabel = "NAME",
            split = ",",
            description = "dynamic config to leave out, even if it protects data or access")
    private List<String> ignoredSettings = List.of();

    @Option(
            names = "--verify",
            description =
                    "compare Kafka's directories with the running cluster that has imported them; write nothing")
    private boolean verify;

    @Mixin private ClientOptions client;

    @Override
    protected int run() throws Exception {
        if (verify) {
            return verify();
        }
        if (from.isEmpty()
                || data.isEmpty()
                || from.contains(Path.of(""))
                || data.contains(Path.of(""))) {
            throw CliException.usage(
                    "--from and --data must name directories, separated by commas.");
        }
        Stream.concat(data.stream(), Stream.ofNullable(metadataDir))
                .flatMap(directory -> MissingMounts.SYSTEM.find(directory).stream())
                .findFirst()
                .ifPresent(problem -> {
                    throw rejected(problem);
                });
        try (var node = KafkaNode.open(from);
                var targets =
                        ImportTargets.of(
                                node, data, metadataDir == null ? data.getFirst() : metadataDir)) {
            return run(node, targets);
        } catch (ImportException e) {
            throw rejected(e.getMessage());
        } catch (IOException e) {
            throw failed(e);
        } catch (UncheckedIOException e) {
            throw failed(e.getCause());
        }
    }

    private int verify() throws Exception {
        if (from.isEmpty()
                || from.contains(Path.of(""))
                || !data.isEmpty()
                || metadataDir != null
                || dryRun
                || copy) {
            throw CliException.usage(
                    "--verify needs the directories of --from, and cannot be combined with --data, --metadata-dir, --dry-run or --copy.");
        }
        try (var node = KafkaNode.open(from)) {
            var plan = planFor(node);
            if (!plan.findings().errors().isEmpty()) {
                var first = plan.findings().errors().getFirst();
                throw new ImportException(first.subject() + ": " + first.reason());
            }
            var comparison = ImportVerification.run(plan, client);
            if (asJson()) {
                printJson(Map.of("checks", ComparisonOutput.asObjects(comparison)));
            } else {
                ComparisonOutput.print(comparison, session());
            }
            ImportVerification.requireEqual(comparison);
            printStatus(
                    "The cluster has what the files of Kafka's node %s have."
                            .formatted(node.nodeId()));
            return ExitStatus.OK;
        } catch (ImportException | IOException | UncheckedIOException e) {
            var reason = e instanceof ImportException ? e.getMessage() : e.toString();
            throw new CliException(
                    ExitReason.DATA_DIRECTORY.exitCode(),
                    "Cannot verify the import: %s.".formatted(reason));
        }
    }

    private ImportPlan planFor(KafkaNode node) throws IOException {
        var options = new ImportPlan.Options(Set.copyOf(absentNodes), Set.copyOf(ignoredSettings));
        return ImportPlanner.plan(node, options, System.currentTimeMillis());
    }

    private int run(KafkaNode node, ImportTargets targets) throws IOException {
        var plan = planFor(node);
        var writer = new ImportWriter(plan, targets, copy);
        var totals = writer.estimate();
        var errors = plan.findings().errors();
        boolean writes = !dryRun && errors.isEmpty();
        if (writes) {
            totals = writer.write(progress(totals.linkedBytes() + totals.copiedBytes()));
        }
        var report = new KafkaImportReport(plan, targets, totals, writes);
        if (asJson()) {
            printJson(report.asObject());
        } else {
            report.print(session());
        }
        if (!errors.isEmpty()) {
            session().out().flush();
            var first = errors.getFirst();
            int others = errors.size() - 1;
            var more = others == 0 ? "" : " (and %s more, listed above)".formatted(others);
            throw rejected(first.subject() + ": " + first.reason() + more);
        }
        return ExitStatus.OK;
    }

    /// Prints a line every few seconds, so a short import prints none.
    private LongConsumer progress(long totalBytes) {
        var dueNanos = new AtomicLong(System.nanoTime() + PROGRESS_INTERVAL_NANOS);
        return bytes -> {
            long due = dueNanos.get();
            long now = System.nanoTime();
            if (now - due >= 0 && dueNanos.compareAndSet(due, now + PROGRESS_INTERVAL_NANOS)) {
                printNotice(
                        "Imported %s of %s (%s %%)."
                                .formatted(
                                        UnitFormat.size(bytes),
                                        UnitFormat.size(totalBytes),
                                        100 * bytes / Math.max(1, totalBytes)));
            }
        };
    }

    private static CliException rejected(String reason) {
        return new CliException(
                ExitReason.DATA_DIRECTORY.exitCode(), "Cannot import: %s.".formatted(reason));
    }

    private static CliException failed(IOException cause) {
        return cause instanceof AccessDeniedException denied
                ? rejected(
                        "access to %s is denied: run the import as the user that runs Kafka"
                                .formatted(denied.getFile()))
                : CliException.failure(
                        "The import failed (%s). Kafka's directories are unchanged: remove the cause, and repeat the import."
                                .formatted(cause.getMessage()));
    }
}

package io.moldau.cli.remote;

import io.moldau.broker.objectstore.ObjectStore;
import io.moldau.broker.tiering.format.ObjectDamage;
import io.moldau.broker.tiering.offline.LogDownload;
import io.moldau.broker.tiering.offline.StoredLog;
import io.moldau.cli.common.CliException;
import io.moldau.cli.common.ExitStatus;
import io.moldau.cli.common.ProgressLine;
import io.moldau.cli.dev.cluster.RevertOnExit;
import io.moldau.cli.text.Table;
import io.moldau.env.FreeSpace;
import io.moldau.env.UnitFormat;
import io.moldau.metadata.tier.TieredLogs;
import io.moldau.proto.tiering.TieredLog;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "download",
        description = {
            "Download the remote records of a topic as Kafka's segment files, into one directory per partition.",
            "Every byte is verified. A directory appears only when its download has ended, and none is overwritten."
        })
final class DownloadCommand extends StoreCommand {
    @Parameters(index = "0", paramLabel = "TOPIC", description = "topic name or ID")
    private String topic;

    @Parameters(
            index = "1",
            paramLabel = "DIR",
            description = "parent of the partitions' directories; created if necessary")
    private Path target;

    @Option(
            names = {"-p", "--partition"},
            paramLabel = "N",
            description = "only this partition; repeatable")
    private final List<Integer> partitions = new ArrayList<>();

    @Option(
            names = "--generation",
            paramLabel = "N",
            description = "the generation from moldau remote list, if the topic has several")
    private @Nullable Long generation;

    @Option(
            names = "--skip-damaged",
            description =
                    "save the intact records of a partition with missing or corrupt objects, list the other offsets, and exit with 1 if there are any")
    private boolean skipDamaged;

    private boolean isIncomplete;

    @Override
    protected int run(ObjectStore store) throws IOException {
        var logs = select(logs(store, topic));
        for (var log : logs) {
            if (Files.exists(target.resolve(log.directoryName()), LinkOption.NOFOLLOW_LINKS)) {
                throw CliException.failure(
                        "%s exists, so nothing was downloaded. Choose another directory, or select the other partitions with --partition."
                                .formatted(target.resolve(log.directoryName())));
            }
        }
        var table =
                new Table(
                        "partition",
                        "startOffset",
                        "endOffset",
                        asJson() ? "sizeBytes" : "size",
                        "path");
        try {
            var discovered = discover(store, logs);
            checkSpace(discovered.values());
            var staging =
                    Files.createTempDirectory(
                            Files.createDirectories(target).toAbsolutePath(), ".moldau-download-");
            try (var _ = RevertOnExit.delete(staging.toString())) {
                for (var log : logs) {
                    download(store, log, discovered.get(log), staging, table);
                }
            }
        } catch (FileSystemException | UncheckedIOException e) {
            throw CliException.failure(
                    "Cannot write to %s (%s). Choose another directory.".formatted(target, e));
        }
        print(table, "");
        return isIncomplete ? ExitStatus.FAILURE : ExitStatus.OK;
    }

    private static Map<StoredLog, TieredLog> discover(ObjectStore store, List<StoredLog> logs) {
        var discovered = new HashMap<StoredLog, TieredLog>();
        for (var log : logs) {
            try {
                discovered.put(log, log.discover(store));
            } catch (IOException _) {
                // The partition's download reports the failure, or skips the damage.
            }
        }
        return discovered;
    }

    private void checkSpace(Collection<TieredLog> logs) throws IOException {
        long bytes = logs.stream().mapToLong(TieredLogs::sizeBytes).sum();
        long free = Files.getFileStore(FreeSpace.existingAncestor(target)).getUsableSpace();
        var shortage = new FreeSpace(target.toString(), free).shortage(bytes);
        if (shortage.isPresent()) {
            throw CliException.failure(
                    "Nothing was downloaded, because %s. Choose another directory, or select fewer partitions with --partition."
                            .formatted(shortage.get()));
        }
    }

    private List<StoredLog> select(List<StoredLog> ofTopic) {
        var logs =
                ofTopic.stream()
                        .filter(log -> generation == null || log.id().getGeneration() == generation)
                        .toList();
        var candidates =
                (logs.isEmpty() ? ofTopic : logs)
                        .stream()
                                .map(log ->
                                        "--cluster %s --generation %s"
                                                .formatted(
                                                        log.clusterId(), log.id().getGeneration()))
                                .distinct()
                                .toList();
        if (logs.isEmpty() || candidates.size() > 1) {
            throw CliException.failure(
                    "%s does not name exactly one topic in the store. Add %s."
                            .formatted(topic, String.join(", or ", candidates)));
        }
        for (int partition : partitions) {
            if (logs.stream().noneMatch(log -> log.id().getPartition() == partition)) {
                throw CliException.failure(
                        "The store has no objects of partition %s of %s, so nothing was downloaded."
                                .formatted(partition, topic));
            }
        }
        return logs.stream()
                .filter(log -> partitions.isEmpty() || partitions.contains(log.id().getPartition()))
                .toList();
    }

    private void download(
            ObjectStore store,
            StoredLog stored,
            @Nullable TieredLog discovered,
            Path staging,
            Table table)
            throws IOException {
        var name = stored.directoryName();
        var partial = Files.createDirectory(staging.resolve(name));
        var progress = new ProgressLine(session());
        try {
            LogDownload.Result result;
            if (skipDamaged) {
                result =
                        LogDownload.skippingDamage(
                                store, stored, partial, show(progress, name, ""));
            } else {
                var log = discovered != null ? discovered : stored.discover(store);
                var total = " of " + UnitFormat.size(TieredLogs.sizeBytes(log));
                result = LogDownload.run(store, stored, log, partial, show(progress, name, total));
            }
            var path = Files.move(partial, target.resolve(name));
            table.row(
                    stored.id().getPartition(),
                    result.startOffset(),
                    result.endOffset(),
                    asJson() ? (Object) result.sizeBytes() : UnitFormat.size(result.sizeBytes()),
                    path.toString());
            progress.clear();
            isIncomplete |=
                    MissingEnds.report(
                            store,
                            stored,
                            result.startOffset(),
                            result.endOffset(),
                            session().err()::println);
            for (var range : result.missing()) {
                isIncomplete = true;
                session()
                        .err()
                        .println(
                                "moldau: %s lacks the offsets %s, which are missing or corrupt in the store."
                                        .formatted(name, range));
            }
        } catch (IOException e) {
            throw CliException.failure(
                    "The download of %s failed and was discarded: %s.%s%s"
                            .formatted(
                                    name,
                                    e.getMessage(),
                                    table.isEmpty() ? "" : " The partitions before it were saved.",
                                    ObjectDamage.isCauseOf(e) && !skipDamaged
                                            ? " Add --skip-damaged to save the intact records."
                                            : ""));
        } finally {
            progress.clear();
        }
    }

    private LongConsumer show(ProgressLine progress, String name, String total) {
        return written -> {
            if (!asJson()) {
                progress.show("%s: %s%s".formatted(name, UnitFormat.size(written), total));
            }
        };
    }
}

package io.moldau.cli.node;

import io.moldau.broker.records.value.CodecException;
import io.moldau.cli.admin.DiscardSavedCommand;
import io.moldau.cli.admin.ExportStraysCommand;
import io.moldau.cli.common.ByteClients;
import io.moldau.cli.common.CliException;
import io.moldau.cli.common.ClientOptions;
import io.moldau.cli.common.CommandGroup;
import io.moldau.cli.common.ExitStatus;
import io.moldau.cli.common.FormattedCommand;
import io.moldau.cli.common.MoldauCommand;
import io.moldau.cli.common.ProducerLeaderWatch;
import io.moldau.cli.records.ImportOptions;
import io.moldau.cli.records.TopicLimits;
import io.moldau.cli.text.Table;
import io.moldau.cli.text.Words;
import io.moldau.env.Disk;
import io.moldau.env.UnitFormat;
import io.moldau.log.layout.StrayLog;
import io.moldau.log.layout.StrayRecords;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.utils.Utils;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "strays",
        description = {
            "List, replay, export and remove the partition directories that a node has set aside.",
            "Except for export and discard, run it on the node's machine; the node may be running."
        },
        subcommands = {
            StraysCommand.ListStrays.class,
            StraysCommand.ReplayStray.class,
            ExportStraysCommand.class,
            DiscardSavedCommand.class,
            StraysCommand.RemoveStrays.class
        })
public final class StraysCommand extends CommandGroup {
    private static StrayLog find(Path path, List<StrayLog> strays) {
        var matches =
                strays.stream()
                        .filter(stray ->
                                stray.path().equals(path.toAbsolutePath().normalize())
                                        || stray.path().getFileName().equals(path))
                        .toList();
        if (matches.size() != 1) {
            throw CliException.failure(
                    "%s does not name exactly one stray directory, so nothing was done. Use a path from moldau strays list."
                            .formatted(path));
        }
        return matches.getFirst();
    }

    /// Finds the log directories as `moldau start` does, and prints strays.
    abstract static class LocalCommand extends FormattedCommand {
        @Option(
                names = {"-c", "--config"},
                paramLabel = "FILE",
                description = "the node's settings file, for log.dirs")
        private Path configFile;

        @Option(
                names = {"-d", "--data"},
                paramLabel = "DIR",
                split = ",",
                description = "the node's data directories")
        private List<Path> data;

        private List<Path> logDirs() {
            return data != null ? data : SettingsOptions.load(configFile, Map.of()).logDirs();
        }

        final List<StrayLog> strays() {
            var strays = new ArrayList<StrayLog>();
            for (var directory : logDirs()) {
                if (!Files.isDirectory(directory)) {
                    throw CliException.failure(
                            "There is no data directory %s. Name the node's directories with --data or --config."
                                    .formatted(directory));
                }
                try {
                    strays.addAll(
                            StrayLog.in(Disk.system(), directory.toAbsolutePath().normalize()));
                } catch (UncheckedIOException e) {
                    throw CliException.failure(
                            "Cannot read %s (%s). Run this as the node's user."
                                    .formatted(directory, e.getCause()));
                }
            }
            return strays;
        }

        final void print(List<StrayLog> strays) {
            var sizeColumn = asJson() ? "sizeBytes" : "size";
            var table = new Table("partition", "topicId", sizeColumn, "modified", "path");
            for (var stray : strays) {
                table.row(
                        stray.partition(),
                        stray.topicId().equals(Uuid.ZERO_UUID) ? null : stray.topicId().toString(),
                        asJson() ? (Object) stray.sizeBytes() : UnitFormat.size(stray.sizeBytes()),
                        Instant.ofEpochMilli(stray.modifiedMs())
                                .truncatedTo(ChronoUnit.SECONDS)
                                .toString(),
                        stray.path().toString());
            }
            print(table, "There are no stray partition directories.");
        }
    }

    @Command(name = "list", description = "List the stray partition directories of a node.")
    static final class ListStrays extends LocalCommand {
        @Override
        protected int run() {
            print(strays());
            return ExitStatus.OK;
        }
    }

    @Command(
            name = "replay",
            description = {
                "Produce the records of a stray directory to a topic, with their keys, headers and"
                        + " timestamps.",
                "Deleted and aborted records are skipped. So are those of open transactions, and the"
                        + " exit status is then 1. The topic must exist. The directory is not changed."
            })
    static final class ReplayStray extends MoldauCommand {
        @Mixin private ClientOptions client;

        @Parameters(index = "0", paramLabel = "PATH", description = "path from moldau strays list")
        private Path path;

        @Parameters(index = "1", paramLabel = "TOPIC", description = "topic to produce to")
        private String topic;

        @Option(
                names = "--partition",
                paramLabel = "N",
                description = "partition to produce to; by default the record key selects it")
        private Integer partition;

        @Mixin private ImportOptions importOptions;

        private final AtomicReference<Exception> failure = new AtomicReference<>();
        private long sent;

        @Override
        protected int run() throws Exception {
            var absolute = path.toAbsolutePath().normalize();
            var stray =
                    find(absolute, StrayLog.in(Disk.system(), absolute.resolve("..").normalize()));
            var settings = client.properties(Map.of());
            client.checkConnection(settings);
            check(stray, settings);
            StrayRecords.Skipped skipped;
            try (var producer = ByteClients.producer(settings);
                    var leaders =
                            new ProducerLeaderWatch(
                                    session(), () -> producer.partitionsFor(topic), partition)) {
                skipped =
                        StrayRecords.forEach(
                                stray,
                                record -> {
                                    send(producer, record);
                                    checkDelivered();
                                    leaders.afterSend();
                                });
                producer.flush();
            }
            checkDelivered();
            session().out().println("Produced %s records to %s.".formatted(sent, topic));
            requireComplete(skipped);
            return ExitStatus.OK;
        }

        private void check(StrayLog stray, Properties settings) throws Exception {
            var limits = TopicLimits.of(client, topic, settings);
            var retention = importOptions.retention(client, topic);
            var _ =
                    StrayRecords.forEach(
                            stray,
                            record -> {
                                var copy = copyOf(record);
                                try {
                                    limits.check(copy);
                                } catch (CodecException invalid) {
                                    throw CliException.failure(
                                            "Offset %s: %s No record was sent."
                                                    .formatted(
                                                            record.offset(), invalid.getMessage()));
                                }
                                retention.add(copy);
                            });
            retention.requireKept(this::printNotice);
        }

        private static void requireComplete(StrayRecords.Skipped skipped) {
            var problems = new ArrayList<String>();
            if (skipped.openRecords() > 0) {
                problems.add(
                        "Skipped %s of transactions whose outcome is not in the directory, and which may have been committed. Keep the directory if no other replica has them."
                                .formatted(Words.count(skipped.openRecords(), "record")));
            }
            if (!skipped.corruptSegments().isEmpty()) {
                problems.add(
                        "The rest of each of these segments was skipped after a corrupt or incomplete batch: %s."
                                .formatted(skipped.corruptSegments()));
            }
            if (!problems.isEmpty()) {
                throw CliException.failure(String.join(" ", problems));
            }
        }

        private ProducerRecord<byte[], byte[]> copyOf(Record record) {
            return new ProducerRecord<>(
                    topic,
                    partition,
                    importOptions.timestampMs(record.timestamp() < 0 ? null : record.timestamp()),
                    Utils.toNullableArray(record.key()),
                    Utils.toNullableArray(record.value()),
                    List.of(record.headers()));
        }

        private void send(KafkaProducer<byte[], byte[]> producer, Record record) {
            var _ = producer.send(copyOf(record), (_, error) -> failure.compareAndSet(null, error));
            sent++;
        }

        private void checkDelivered() {
            if (failure.get() != null) {
                throw CliException.failure(
                        "Not all records were produced to %s: %s"
                                .formatted(topic, failure.get().getMessage()));
            }
        }
    }

    @Command(
            name = "remove",
            description = "Delete stray directories and their records. This cannot be undone.")
    static final class RemoveStrays extends LocalCommand {
        @Parameters(
                paramLabel = "PATH",
                arity = "0..*",
                description = "path from moldau strays list, or only the directory name")
        private List<Path> paths = List.of();

        @Option(names = "--all", description = "remove all stray directories of the node")
        private boolean all;

        @Override
        protected int run() {
            if (all != paths.isEmpty()) {
                throw CliException.usage(
                        "Name the directories to remove, or give --all, but not both.");
            }
            var strays = strays();
            var selected =
                    all
                            ? strays
                            : paths.stream().map(path -> find(path, strays)).distinct().toList();
            selected.forEach(this::remove);
            if (asJson() || selected.isEmpty()) {
                print(selected);
            }
            return ExitStatus.OK;
        }

        private void remove(StrayLog stray) {
            try {
                stray.remove();
            } catch (UncheckedIOException e) {
                throw CliException.failure(
                        "Cannot remove %s (%s). Run this as the node's user."
                                .formatted(stray.path(), e.getCause()));
            }
            printStatus("Removed %s.".formatted(stray.path()));
        }
    }
}

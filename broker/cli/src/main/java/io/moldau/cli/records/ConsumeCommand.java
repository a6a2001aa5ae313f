package io.moldau.cli.records;

import io.moldau.broker.admin.model.OffsetTarget;
import io.moldau.broker.admin.model.RecordModel.SearchScope;
import io.moldau.broker.records.filter.RecordSelector;
import io.moldau.broker.records.registry.TopicRegistry;
import io.moldau.broker.records.value.CodecException;
import io.moldau.cli.common.ByteClients;
import io.moldau.cli.common.CliException;
import io.moldau.cli.common.ClientOptions;
import io.moldau.cli.common.ControllingTerminal;
import io.moldau.cli.common.MoldauCommand;
import io.moldau.cli.common.OffsetArguments;
import io.moldau.cli.common.ProgressLine;
import io.moldau.cli.text.RecordFormat;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import org.apache.kafka.clients.consumer.CloseOptions;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.PartitionInfo;
import org.apache.kafka.common.errors.WakeupException;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "consume",
        description = {
            "Print the records of topics, by default from the beginning.",
            "moldau consume greetings -f '%%t/%%p@%%o %%k=%%s\\n' -e"
        })
public final class ConsumeCommand extends MoldauCommand {
    private static final Duration POLL_TIMEOUT = Duration.ofMillis(500);

    /// A group keeps Kafka's default, because a slow reader must take a poll's records in time.
    private static final int POLL_RECORDS_MAX = 2000;

    @Mixin private ClientOptions client;

    @Parameters(paramLabel = "TOPIC", arity = "1..*", description = "topics to consume")
    private final Set<String> topics = new LinkedHashSet<>();

    @Option(
            names = {"-f", "--record-format"},
            paramLabel = "TEXT",
            description = {
                "format of a record (default: %%s\\n).",
                "%%t topic, %%p partition, %%o offset, %%k key, %%s value, %%h headers,",
                "%%K %%S %%R lengths, %%T timestamp, \\n \\r \\t \\0 \\xHH"
            })
    private String format;

    @Option(
            names = {"-o", "--offset"},
            paramLabel = "WHERE",
            description = "start position: beginning, end, an offset, -N from the end, or @TIME")
    private String startPosition;

    @Option(
            names = "--until",
            paramLabel = "WHERE",
            description = {
                "exit before this offset, or before each partition's first record at or after @TIME.",
                "Waits for a future time, unless --exit is set"
            })
    private String endPosition;

    @Option(
            names = {"-c", "--count"},
            paramLabel = "N",
            description = "exit after N records")
    private long count = Long.MAX_VALUE;

    @Option(
            names = {"-e", "--exit"},
            description = "exit at the current end offsets")
    private boolean exitAtEnd;

    @Option(
            names = {"-G", "--group"},
            paramLabel = "GROUP",
            description = "join this consumer group and resume from its committed offsets")
    private String group;

    @Option(
            names = "--share",
            paramLabel = "GROUP",
            description = {
                "join this share group and accept each printed record.",
                "A new group starts at its share.auto.offset.reset, by default the end"
            })
    private String shareGroup;

    @Option(
            names = {"-p", "--partition"},
            paramLabel = "N",
            description = "only this partition; repeatable")
    private final List<Integer> onlyPartitions = new ArrayList<>();

    @Option(
            names = "--format",
            paramLabel = "table|json|csv",
            defaultValue = "table",
            description = "json prints each record as an object on its own line, and csv as a row")
    private RecordPrinter.Format outputFormat;

    @Option(
            names = "--filter",
            paramLabel = "EXPRESSION",
            description = "only records for which this is true, such as 'value.total > 100'")
    private String filter;

    @Option(
            names = "--search",
            paramLabel = "TEXT",
            description = "only records that contain this text")
    private String search;

    @Option(
            names = "--search-in",
            paramLabel = "all|key|value|headers",
            description = "where to search (default: all)")
    private SearchScope searchScope;

    @Option(
            names = "--undecodable",
            description = "only records whose key or value does not decode, with the reason")
    private boolean onlyUndecodable;

    @Option(
            names = "--skip-unmatched",
            description =
                    "let a group's offsets pass the records that --filter, --search or --undecodable omits")
    private boolean skipsUnmatched;

    @Option(
            names = "--skip-undecodable",
            description =
                    "let a group pass a record that cannot be printed, instead of stopping; --share rejects it")
    private boolean skipsUndecodable;

    @Mixin private FormatOptions formats;

    private final PollLimit pollLimit = new PollLimit();
    private final ConsumerShutdown shutdown = new ConsumerShutdown();

    @Override
    protected int run() throws Exception {
        if (group != null && (startPosition != null || !onlyPartitions.isEmpty())) {
            throw CliException.usage(
                    "--group cannot be combined with --offset or --partition. To change the group's"
                            + " offsets, use: moldau groups reset-offsets");
        }
        if (format != null && outputFormat != RecordPrinter.Format.TABLE) {
            throw CliException.usage(
                    "Use either --record-format or --format %s."
                            .formatted(outputFormat.name().toLowerCase(Locale.ROOT)));
        }
        if (shareGroup != null
                && (group != null
                        || startPosition != null
                        || endPosition != null
                        || !onlyPartitions.isEmpty())) {
            throw CliException.usage(
                    "--share cannot be combined with --group, --offset, --until or --partition.");
        }
        if (shareGroup != null && omitsRecords()) {
            throw CliException.usage(
                    "--share cannot be combined with --filter, --search or --undecodable: the group would lose the other records.");
        }
        var text = RecordFormat.parse(format == null ? "%s\\n" : format);
        var selector = selector();
        var settings = client.properties(Map.of());
        try (var registry = formats.registry(settings)) {
            var other = formats.otherRegistry(settings);
            Function<String, TopicRegistry> registryOf =
                    topic ->
                            TopicRegistry.of(
                                    registry,
                                    other,
                                    topic,
                                    new SubjectProbe(client, settings, topic, registry)
                                            ::recentSubjects);
            var printer =
                    new RecordPrinter(
                            session(), outputFormat, text, selector, formats, registry, registryOf);
            if (shareGroup == null) {
                return consume(printer);
            }
            printer.onMovingGroup(skipsUndecodable);
            return new ShareConsumption(client, shareGroup, List.copyOf(topics), session(), printer)
                    .run(count, exitAtEnd);
        }
    }

    private boolean omitsRecords() {
        return filter != null || search != null || onlyUndecodable;
    }

    private RecordSelector selector() {
        try {
            return new RecordSelector(search, searchScope, filter, onlyUndecodable, Instant.now());
        } catch (CodecException invalid) {
            throw CliException.usage(invalid.getMessage());
        }
    }

    private int consume(RecordPrinter printer) throws IOException {
        var target =
                OffsetArguments.parse(
                        startPosition == null ? "beginning" : startPosition, this::printNotice);
        var end = ReadEnd.parse(endPosition, exitAtEnd, target, this::printNotice);
        var defaults = new HashMap<String, Object>();
        defaults.put("auto.offset.reset", "earliest");
        defaults.put("allow.auto.create.topics", "false");
        defaults.put("isolation.level", "read_committed");
        defaults.put("receive.buffer.bytes", -1); // The operating system sizes it.
        if (group != null) {
            defaults.put("group.id", group);
        } else {
            defaults.put("max.poll.records", POLL_RECORDS_MAX);
        }
        var properties = client.properties(defaults);
        // A commit after --offset would pass the records before it.
        boolean commits =
                group != null
                        || (properties.containsKey("group.id")
                                && startPosition == null
                                && !"false".equals(properties.get("enable.auto.commit")));
        if (commits && omitsRecords() && !skipsUnmatched) {
            throw CliException.usage(
                    "With --filter, --search or --undecodable, group %s would lose the records that do not match. Read without the group, or add --skip-unmatched to commit their offsets too."
                            .formatted(properties.get("group.id")));
        }
        if (commits) {
            printer.onMovingGroup(skipsUndecodable);
        }
        // Automatic commits would include records that were fetched but not printed.
        properties.put("enable.auto.commit", "false");
        client.checkConnection(properties);
        try (shutdown;
                var consumer =
                        new KafkaConsumer<>(
                                properties, pollLimit.deserializer(), pollLimit.deserializer());
                var uncommitted = end != null && end.waits() ? readUncommitted(properties) : null) {
            shutdown.watch(consumer);
            var out = new RecordOutput(session());
            var progress = commits ? new PrintedOffsetTracker(consumer) : null;
            if (progress != null) {
                shutdown.reportRepeats(session().err(), progress::uncommittedRecords);
            }
            try {
                var partitions =
                        new ConsumedPartitions(
                                consumer,
                                uncommitted == null ? consumer : uncommitted,
                                topics.stream()
                                        .flatMap(topic -> partitions(consumer, topic).stream())
                                        .toList(),
                                end,
                                session());
                consume(consumer, target, partitions, printer, out, progress);
            } catch (WakeupException _) {
                // A signal ends the command normally.
                if (end != null) {
                    printNotice(
                            "moldau: Stopped before the end, after %s records."
                                    .formatted(printer.printed()));
                }
            } finally {
                out.flush();
                if (progress != null) {
                    out.awaitReader(shutdown);
                    progress.commit(out.delivered());
                }
            }
            if (group == null) {
                // There is no group to leave, and the last fetch may wait for new records.
                consumer.close(CloseOptions.timeout(Duration.ZERO));
            }
            return printer.finish();
        }
    }

    private static KafkaConsumer<byte[], byte[]> readUncommitted(Map<?, ?> properties) {
        var settings = new HashMap<Object, Object>(properties);
        settings.remove("group.id");
        settings.put("isolation.level", "read_uncommitted");
        return ByteClients.consumer(settings);
    }

    private void consume(
            KafkaConsumer<byte[], byte[]> consumer,
            OffsetTarget target,
            ConsumedPartitions partitions,
            RecordPrinter printer,
            RecordOutput out,
            @Nullable PrintedOffsetTracker progress)
            throws IOException {
        if (group == null) {
            partitions.assign(target);
        } else {
            consumer.subscribe(topics, progress);
        }
        printer.printHeader(out);
        var progressLine = new ProgressLine(session());
        boolean showsProgress =
                ControllingTerminal.isInteractive() && Files.isRegularFile(Path.of("/dev/fd/1"));
        while (printer.printed() < count && !out.isClosed() && !partitions.reachedEnd()) {
            partitions.checkLeaders();
            pollLimit.reset();
            var records = consumer.poll(POLL_TIMEOUT);
            printer.sample(records);
            for (var partition : records.partitions()) {
                long bound = partitions.surelyBeforeEnd(partition);
                for (var record : records.records(partition)) {
                    if (printer.printed() < count
                            && !shutdown.isRequested()
                            && (record.offset() < bound || partitions.isBeforeEnd(record))) {
                        boolean isPrinted = printer.print(record, out);
                        if (progress != null) {
                            progress.onPrinted(record, isPrinted ? out.endRecord() : out.written());
                        }
                    } else if (progress != null) {
                        progress.onWithheld(record);
                    }
                }
            }
            out.flush();
            if (partitions.hasEnds() && showsProgress) {
                progressLine.show(
                        "%s records written, %s offsets left"
                                .formatted(printer.printed(), partitions.remainingOffsets()));
            }
            if (progress != null) {
                progress.onCaughtUp(out.written());
                progress.commitSoon(out::delivered);
            }
        }
        if (progress != null) {
            // The check for the end offsets may have resolved a position.
            progress.onCaughtUp(out.written());
        }
        if (printer.printed() < count && !out.isClosed()) {
            partitions.requireComplete();
        }
    }

    private List<PartitionInfo> partitions(KafkaConsumer<byte[], byte[]> consumer, String topic) {
        var infos = consumer.partitionsFor(topic);
        if (infos == null || infos.isEmpty()) {
            throw CliException.failure(
                    "There is no topic %s; create it with: moldau topics create %s"
                            .formatted(topic, topic));
        }
        var all = infos.stream().map(info -> info.partition()).toList();
        for (var number : onlyPartitions) {
            if (!all.contains(number)) {
                throw CliException.failure(
                        "Topic %s has no partition %s; its partition count is %s."
                                .formatted(topic, number, all.size()));
            }
        }
        return infos.stream()
                .filter(info ->
                        onlyPartitions.isEmpty() || onlyPartitions.contains(info.partition()))
                .toList();
    }
}

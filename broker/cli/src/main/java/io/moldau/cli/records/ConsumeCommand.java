package io.moldau.cli.records;

import io.moldau.broker.admin.model.OffsetTarget;
import io.moldau.cli.common.ByteClients;
import io.moldau.cli.common.CliException;
import io.moldau.cli.common.ClientOptions;
import io.moldau.cli.common.ExitStatus;
import io.moldau.cli.common.FormattedCommand;
import io.moldau.cli.common.MoldauCommand;
import io.moldau.cli.common.OffsetArguments;
import io.moldau.cli.text.RecordFormat;
import io.moldau.cli.text.RecordJson;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.WakeupException;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "consume",
        description = {
            "Print the records of a topic, by default from the beginning.",
            "moldau consume greetings -f '%%t/%%p@%%o %%k=%%s\\n' -e"
        })
public final class ConsumeCommand extends MoldauCommand {
    private static final Duration POLL_TIMEOUT = Duration.ofMillis(500);

    @Mixin private ClientOptions client;

    @Parameters(paramLabel = "TOPIC", description = "topic to consume")
    private String topic;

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
            paramLabel = "table|json",
            defaultValue = "table",
            description = "json prints each record as an object on its own line")
    private FormattedCommand.Format outputFormat;

    private final ConsumerShutdown shutdown = new ConsumerShutdown();

    @Override
    protected int run() throws Exception {
        if (group != null && (startPosition != null || !onlyPartitions.isEmpty())) {
            throw CliException.usage(
                    "--group cannot be combined with --offset or --partition. To change the group's"
                            + " offsets, use: moldau groups reset-offsets");
        }
        if (format != null && outputFormat == FormattedCommand.Format.JSON) {
            throw CliException.usage("Use either --record-format or --format json.");
        }
        var printer = printer();
        if (shareGroup != null) {
            if (group != null || startPosition != null || !onlyPartitions.isEmpty()) {
                throw CliException.usage(
                        "--share cannot be combined with --group, --offset or --partition.");
            }
            new ShareConsumption(client, shareGroup, topic, session())
                    .run(printer, count, exitAtEnd);
            return ExitStatus.OK;
        }
        var target = OffsetArguments.parse(startPosition == null ? "beginning" : startPosition);
        var defaults = new HashMap<String, Object>();
        defaults.put("auto.offset.reset", "earliest");
        defaults.put("allow.auto.create.topics", "false");
        defaults.put("isolation.level", "read_committed");
        if (group != null) {
            defaults.put("group.id", group);
        }
        var properties = client.properties(defaults);
        boolean commits =
                group != null
                        || (properties.containsKey("group.id")
                                && !"false".equals(properties.get("enable.auto.commit")));
        // Automatic commits would include records that were fetched but not printed.
        properties.put("enable.auto.commit", "false");
        client.checkConnection(properties);
        try (shutdown;
                var consumer = ByteClients.consumer(properties)) {
            shutdown.watch(consumer);
            var out = new RecordOutput(session().rawOut(), session().unread());
            var progress = commits ? new PrintedOffsetTracker(consumer) : null;
            try {
                consume(consumer, target, printer, out, progress);
            } catch (WakeupException _) {
                // A signal ends the command normally.
            } finally {
                out.flush();
                if (progress != null) {
                    progress.commit(out.isClosed() ? out.consumed() : out.written());
                }
            }
        }
        return ExitStatus.OK;
    }

    interface Printer {
        void print(ConsumerRecord<byte[], byte[]> record, OutputStream out) throws IOException;
    }

    private Printer printer() {
        if (outputFormat == FormattedCommand.Format.JSON) {
            return (record, out) ->
                    out.write((RecordJson.of(record) + "\n").getBytes(StandardCharsets.UTF_8));
        }
        return RecordFormat.parse(format == null ? "%s\\n" : format)::write;
    }

    private void consume(
            KafkaConsumer<byte[], byte[]> consumer,
            OffsetTarget target,
            Printer printer,
            RecordOutput out,
            @Nullable PrintedOffsetTracker progress)
            throws IOException {
        var partitions = partitions(consumer);
        Map<TopicPartition, Long> ends =
                exitAtEnd ? new HashMap<>(consumer.endOffsets(partitions)) : null;
        if (group == null) {
            consumer.assign(partitions);
            seek(consumer, partitions, target);
        } else {
            consumer.subscribe(List.of(topic), progress);
        }
        long remaining = count;
        while (remaining > 0 && !out.isClosed() && !reachedEnd(consumer, ends)) {
            for (var record : consumer.poll(POLL_TIMEOUT)) {
                if (remaining > 0 && !shutdown.isRequested() && isBeforeEnd(record, ends)) {
                    printer.print(record, out);
                    remaining--;
                    if (progress != null) {
                        progress.onPrinted(record, out.endRecord());
                    }
                } else if (progress != null) {
                    progress.onWithheld(record);
                }
            }
            out.flush();
            if (progress != null) {
                progress.onCaughtUp(out.written());
                progress.commit(out.consumed());
            }
        }
        if (progress != null) {
            // The check for the end offsets may have resolved a position.
            progress.onCaughtUp(out.written());
        }
    }

    private List<TopicPartition> partitions(KafkaConsumer<byte[], byte[]> consumer) {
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
        return (onlyPartitions.isEmpty() ? all : onlyPartitions)
                .stream().map(number -> new TopicPartition(topic, number)).toList();
    }

    private static void seek(
            KafkaConsumer<byte[], byte[]> consumer,
            Collection<TopicPartition> partitions,
            OffsetTarget target) {
        var starts = consumer.beginningOffsets(partitions);
        var ends = consumer.endOffsets(partitions);
        var times = new HashMap<TopicPartition, Long>();
        if (target instanceof OffsetTarget.Since(var timestampMs)) {
            partitions.forEach(partition -> times.put(partition, timestampMs));
        }
        var offsetsForTimes = consumer.offsetsForTimes(times);
        for (var partition : partitions) {
            long start = starts.get(partition);
            long end = ends.get(partition);
            long origin =
                    target instanceof OffsetTarget.Shift(var delta) && delta < 0 ? end : start;
            var found = offsetsForTimes.get(partition);
            consumer.seek(
                    partition,
                    target.resolve(start, end, origin, found == null ? null : found.offset()));
        }
    }

    /// With `--exit`, records that were appended after the command started are not printed.
    private static boolean isBeforeEnd(
            ConsumerRecord<byte[], byte[]> record, Map<TopicPartition, Long> ends) {
        return ends == null
                || record.offset()
                        < ends.getOrDefault(
                                new TopicPartition(record.topic(), record.partition()), 0L);
    }

    private static boolean reachedEnd(
            KafkaConsumer<byte[], byte[]> consumer, Map<TopicPartition, Long> ends) {
        if (ends == null) {
            return false;
        }
        var assigned = consumer.assignment();
        if (assigned.isEmpty()) {
            return false; // The group has not assigned any partitions yet.
        }
        return assigned.stream()
                .allMatch(partition ->
                        consumer.position(partition) >= ends.getOrDefault(partition, 0L));
    }
}

package io.moldau.cli.compat;

import io.moldau.cli.common.ByteClients;
import io.moldau.cli.common.CliException;
import io.moldau.cli.common.CliSession;
import io.moldau.cli.common.ClientOptions;
import io.moldau.cli.common.ExitStatus;
import io.moldau.cli.common.LeaderNotices;
import io.moldau.cli.records.ConsumerShutdown;
import io.moldau.cli.records.PrintedOffsetTracker;
import io.moldau.cli.records.RecordOutput;
import io.moldau.cli.text.ConsoleRecordFormat;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.regex.Pattern;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.SerializationException;
import org.apache.kafka.common.errors.WakeupException;
import org.apache.kafka.common.internals.Topic;
import org.jspecify.annotations.Nullable;

/// `kafka-console-consumer`; see [KafkaTool].
///
/// Without a group id it assigns the partitions to itself, where Kafka's tool creates a group.
final class KafkaConsoleConsumer {
    static final Set<String> FLAGS =
            Set.of(
                    "--topic",
                    "--include",
                    "--group",
                    "--from-beginning",
                    "--formatter",
                    "--property",
                    "--formatter-property",
                    "--offset",
                    "--partition",
                    "--max-messages",
                    "--timeout-ms",
                    "--isolation-level",
                    "--key-deserializer",
                    "--value-deserializer",
                    "--skip-message-on-error");

    /// The names of Kafka's default formatter, before and since version 3.8.
    private static final Set<String> DEFAULT_FORMATTERS =
            Set.of(
                    "kafka.tools.DefaultMessageFormatter",
                    "org.apache.kafka.tools.consumer.DefaultMessageFormatter");

    private static final Duration POLL_TIMEOUT = Duration.ofMillis(200);
    private static final Duration ASSIGN_INTERVAL = Duration.ofSeconds(30);

    private final CliSession session;
    private final KafkaToolArgs args;
    private final ConsoleRecordFormat format;
    private final RecordOutput out;
    private final LeaderNotices notices;
    private final ConsumerShutdown shutdown = new ConsumerShutdown();
    private long count;

    KafkaConsoleConsumer(CliSession session, KafkaToolArgs args) {
        this.session = session;
        this.args = args;
        notices = new LeaderNotices(session, LeaderNotices.OTHERS_ARE_READ);
        if (!DEFAULT_FORMATTERS.containsAll(args.values("--formatter"))) {
            throw CliException.usage(
                    "--formatter supports only DefaultMessageFormatter; for other formats, see: moldau consume --help");
        }
        var properties = new HashMap<String, String>();
        args.value("--key-deserializer")
                .ifPresent(name -> properties.put("key.deserializer", name));
        args.value("--value-deserializer")
                .ifPresent(name -> properties.put("value.deserializer", name));
        properties.putAll(args.properties("--property", "--formatter-property"));
        format = new ConsoleRecordFormat(properties);
        out = new RecordOutput(session);
    }

    int run(ClientOptions client) throws IOException {
        var settings = settings(client);
        boolean inGroup =
                settings.containsKey("group.id")
                        && !args.has("--partition")
                        && !args.has("--offset");
        // A commit after --offset would pass the records before it.
        boolean commits =
                settings.containsKey("group.id")
                        && !args.has("--offset")
                        && !"false".equals(settings.get("enable.auto.commit"));
        // Automatic commits would include records that were fetched but not printed.
        settings.put("enable.auto.commit", "false");
        client.checkConnection(settings);
        try (shutdown;
                var consumer = ByteClients.consumer(settings)) {
            shutdown.watch(consumer);
            var progress = commits ? new PrintedOffsetTracker(consumer) : null;
            if (progress != null) {
                shutdown.reportRepeats(session.err(), progress::uncommittedRecords);
            }
            try {
                if (inGroup) {
                    subscribe(consumer, progress);
                }
                consume(consumer, inGroup, progress);
            } catch (WakeupException _) {
                // A signal ends the command normally.
            } finally {
                out.flush();
                if (progress != null) {
                    out.awaitReader(shutdown);
                    progress.commit(out.delivered());
                }
            }
            session.err().println("Processed a total of %s messages".formatted(count));
        }
        return ExitStatus.OK;
    }

    private Properties settings(ClientOptions client) {
        var settings = client.properties(Map.of("client.id", "console-consumer"));
        args.value("--group").ifPresent(group -> settings.put("group.id", group));
        args.value("--isolation-level").ifPresent(level -> settings.put("isolation.level", level));
        if (args.has("--from-beginning")) {
            settings.put("auto.offset.reset", "earliest");
        }
        if (args.has("--group") && (args.has("--partition") || args.has("--offset"))) {
            throw CliException.usage("--group cannot be combined with --partition or --offset.");
        }
        return settings;
    }

    private void subscribe(Consumer<?, ?> consumer, @Nullable PrintedOffsetTracker progress) {
        if (progress == null && args.has("--include")) {
            consumer.subscribe(included());
        } else if (progress == null) {
            consumer.subscribe(List.of(args.required("--topic")));
        } else if (args.has("--include")) {
            consumer.subscribe(included(), progress);
        } else {
            consumer.subscribe(List.of(args.required("--topic")), progress);
        }
    }

    private Pattern included() {
        return Pattern.compile(args.required("--include"));
    }

    /// Assigns the selected partitions, including those that were created since the last call.
    private void assign(Consumer<?, ?> consumer) {
        var infos =
                args.has("--include")
                        ? consumer.listTopics().values().stream()
                                .flatMap(List::stream)
                                .filter(info -> !Topic.isInternal(info.topic()))
                                .filter(info -> included().matcher(info.topic()).matches())
                                .toList()
                        : consumer.partitionsFor(args.required("--topic"));
        var only = args.number("--partition");
        var selected =
                infos.stream()
                        .filter(info -> only.isEmpty() || only.get() == info.partition())
                        .toList();
        notices.check(selected);
        var partitions =
                selected.stream()
                        .map(info -> new TopicPartition(info.topic(), info.partition()))
                        .toList();
        var assigned = consumer.assignment();
        var added = partitions.stream().filter(partition -> !assigned.contains(partition)).toList();
        if (added.isEmpty()) {
            return;
        }
        consumer.assign(partitions);
        switch (args.value("--offset").orElse("")) {
            case "" -> {} // auto.offset.reset decides.
            case "earliest" -> consumer.seekToBeginning(added);
            case "latest" -> consumer.seekToEnd(added);
            default ->
                    added.forEach(partition ->
                            consumer.seek(partition, args.number("--offset").orElseThrow()));
        }
    }

    private void consume(
            Consumer<byte[], byte[]> consumer,
            boolean inGroup,
            @Nullable PrintedOffsetTracker progress)
            throws IOException {
        long limit = args.number("--max-messages").filter(max -> max >= 0).orElse(Long.MAX_VALUE);
        long idleNanosMax =
                TimeUnit.MILLISECONDS.toNanos(
                        args.number("--timeout-ms").filter(ms -> ms >= 0).orElse(Long.MAX_VALUE));
        long lastRecordNanos = System.nanoTime();
        long nextAssignNanos = lastRecordNanos;

        do {
            if (!inGroup && System.nanoTime() - nextAssignNanos >= 0) {
                assign(consumer);
                nextAssignNanos =
                        System.nanoTime()
                                + (consumer.assignment().isEmpty() ? POLL_TIMEOUT : ASSIGN_INTERVAL)
                                        .toNanos();
            }
            if (!inGroup && consumer.assignment().isEmpty()) {
                LockSupport.parkNanos(POLL_TIMEOUT.toNanos());
                continue;
            }
            if (notices.isDue()) {
                notices.check(consumer, consumer.assignment());
            }
            var records = consumer.poll(POLL_TIMEOUT);
            print(records, limit, progress);
            if (!records.isEmpty()) {
                lastRecordNanos = System.nanoTime();
            }
        } while (count < limit
                && !out.isClosed()
                && System.nanoTime() - lastRecordNanos < idleNanosMax);
    }

    private void print(
            ConsumerRecords<byte[], byte[]> records,
            long limit,
            @Nullable PrintedOffsetTracker progress)
            throws IOException {
        for (var record : records) {
            if (count < limit && !shutdown.isRequested()) {
                write(record);
                count++;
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
            progress.commitSoon(out::delivered);
        }
    }

    private void write(ConsumerRecord<byte[], byte[]> record) throws IOException {
        try {
            format.write(record, out, out.literals());
        } catch (SerializationException failure) {
            if (!args.has("--skip-message-on-error")) {
                throw failure;
            }
            session.err()
                    .println(
                            "moldau: Skipped offset %s: %s"
                                    .formatted(record.offset(), failure.getMessage()));
        }
    }
}

package io.moldau.cli;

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
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.SerializationException;
import org.apache.kafka.common.errors.WakeupException;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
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

    private static final Duration POLL = Duration.ofMillis(200);
    private static final Duration ASSIGN_INTERVAL = Duration.ofSeconds(30);

    private final Session session;
    private final KafkaLine line;
    private final ConsoleRecordFormat format;
    private final RecordOutput out;
    private final ConsumerShutdown shutdown = new ConsumerShutdown();
    private long count;

    KafkaConsoleConsumer(Session session, KafkaLine line) {
        this.session = session;
        this.line = line;
        var properties = new HashMap<String, String>();
        line.value("--key-deserializer")
                .ifPresent(name -> properties.put("key.deserializer", name));
        line.value("--value-deserializer")
                .ifPresent(name -> properties.put("value.deserializer", name));
        properties.putAll(line.properties("--property", "--formatter-property"));
        format = new ConsoleRecordFormat(properties);
        out = new RecordOutput(session.rawOut(), session.unread());
    }

    int run(ClientOptions client) throws IOException {
        var settings = settings(client);
        boolean inGroup =
                settings.containsKey("group.id")
                        && !line.has("--partition")
                        && !line.has("--offset");
        boolean commits =
                settings.containsKey("group.id")
                        && !"false".equals(settings.get("enable.auto.commit"));
        // Automatic commits would include records that were fetched but not printed.
        settings.put("enable.auto.commit", "false");
        client.requireListening(settings);
        try (shutdown;
                var consumer =
                        new KafkaConsumer<>(
                                settings,
                                new ByteArrayDeserializer(),
                                new ByteArrayDeserializer())) {
            shutdown.watch(consumer);
            var progress = commits ? new GroupProgress(consumer) : null;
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
                    progress.commit(out.isClosed() ? out.taken() : out.written());
                }
            }
            session.err().println("Processed a total of %s messages".formatted(count));
        }
        return ExitStatus.OK;
    }

    private Properties settings(ClientOptions client) {
        var settings = client.properties(Map.of("client.id", "console-consumer"));
        line.value("--group").ifPresent(group -> settings.put("group.id", group));
        line.value("--isolation-level").ifPresent(level -> settings.put("isolation.level", level));
        if (line.has("--from-beginning")) {
            settings.put("auto.offset.reset", "earliest");
        }
        if (line.has("--group") && (line.has("--partition") || line.has("--offset"))) {
            throw CliException.usage("--group cannot be combined with --partition or --offset.");
        }
        return settings;
    }

    private void subscribe(Consumer<?, ?> consumer, @Nullable GroupProgress progress) {
        if (progress == null && line.has("--include")) {
            consumer.subscribe(included());
        } else if (progress == null) {
            consumer.subscribe(List.of(line.required("--topic")));
        } else if (line.has("--include")) {
            consumer.subscribe(included(), progress);
        } else {
            consumer.subscribe(List.of(line.required("--topic")), progress);
        }
    }

    private Pattern included() {
        return Pattern.compile(line.required("--include"));
    }

    /// Assigns the selected partitions, including those that were created since the last call.
    private void assign(Consumer<?, ?> consumer) {
        var infos =
                line.has("--include")
                        ? consumer.listTopics().values().stream()
                                .flatMap(List::stream)
                                .filter(info -> !Topic.isInternal(info.topic()))
                                .filter(info -> included().matcher(info.topic()).matches())
                                .toList()
                        : consumer.partitionsFor(line.required("--topic"));
        var only = line.number("--partition");
        var partitions =
                infos.stream()
                        .filter(info -> only.isEmpty() || only.get() == info.partition())
                        .map(info -> new TopicPartition(info.topic(), info.partition()))
                        .toList();
        var assigned = consumer.assignment();
        var added = partitions.stream().filter(partition -> !assigned.contains(partition)).toList();
        if (added.isEmpty()) {
            return;
        }
        consumer.assign(partitions);
        switch (line.value("--offset").orElse("")) {
            case "" -> {} // auto.offset.reset decides.
            case "earliest" -> consumer.seekToBeginning(added);
            case "latest" -> consumer.seekToEnd(added);
            default ->
                    added.forEach(partition ->
                            consumer.seek(partition, line.number("--offset").orElseThrow()));
        }
    }

    private void consume(
            Consumer<byte[], byte[]> consumer, boolean inGroup, @Nullable GroupProgress progress)
            throws IOException {
        long limit = line.number("--max-messages").filter(max -> max >= 0).orElse(Long.MAX_VALUE);
        long idleNanosMax =
                TimeUnit.MILLISECONDS.toNanos(
                        line.number("--timeout-ms").filter(ms -> ms >= 0).orElse(Long.MAX_VALUE));
        long lastRecordNanos = System.nanoTime();
        long nextAssignNanos = lastRecordNanos;
        do {
            if (!inGroup && System.nanoTime() - nextAssignNanos >= 0) {
                assign(consumer);
                nextAssignNanos =
                        System.nanoTime()
                                + (consumer.assignment().isEmpty() ? POLL : ASSIGN_INTERVAL)
                                        .toNanos();
            }
            if (!inGroup && consumer.assignment().isEmpty()) {
                LockSupport.parkNanos(POLL.toNanos());
                continue;
            }
            var records = consumer.poll(POLL);
            print(records, limit, progress);
            if (!records.isEmpty()) {
                lastRecordNanos = System.nanoTime();
            }
        } while (count < limit
                && !out.isClosed()
                && System.nanoTime() - lastRecordNanos < idleNanosMax);
    }

    private void print(
            ConsumerRecords<byte[], byte[]> records, long limit, @Nullable GroupProgress progress)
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
            progress.commit(out.taken());
        }
    }

    private void write(ConsumerRecord<byte[], byte[]> record) throws IOException {
        try {
            format.write(record, out);
        } catch (SerializationException failure) {
            if (!line.has("--skip-message-on-error")) {
                throw failure;
            }
            session.err()
                    .println(
                            "moldau: Skipped offset %s: %s"
                                    .formatted(record.offset(), failure.getMessage()));
        }
    }
}

package io.moldau.cli.admin;

import static io.moldau.cli.common.OffsetLookups.BY_NAME;

import io.moldau.broker.share.DeadLetter;
import io.moldau.cli.common.AdminCommand;
import io.moldau.cli.common.ByteClients;
import io.moldau.cli.common.CliException;
import io.moldau.cli.common.Lookups;
import io.moldau.cli.common.OffsetLookups;
import io.moldau.cli.text.Table;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Future;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "redrive",
        description = {
            "Count a share group's new dead letters, or send their records back to their partitions with --execute.",
            "Every group that reads those partitions receives the records again."
        })
final class RedriveCommand extends AdminCommand {
    private static final String TOPIC_CONFIG = DeadLetter.TOPIC_CONFIG;
    private static final Duration POLL_TIMEOUT = Duration.ofMillis(500);
    private static final Duration STALL_TIMEOUT = Duration.ofMinutes(1);

    @Parameters(paramLabel = "GROUP", description = "share group id")
    private String group;

    @Option(
            names = "--from",
            paramLabel = "TOPIC",
            description = "dead-letter topic (default: the group's " + TOPIC_CONFIG + ")")
    private String topic;

    @Option(
            names = "--all",
            description = "include the dead letters that an earlier run has sent back")
    private boolean all;

    @Option(names = "--execute", description = "send the records")
    private boolean execute;

    /// The counts of one source partition.
    private static final class Counts {
        long records;
        long unavailable;
    }

    private final Map<TopicPartition, Counts> counts = new TreeMap<>(BY_NAME);

    /// A dead letter is written again if its partition's leader fails at the wrong time.
    private final Set<DeadLetter.Origin> seen = new HashSet<>();

    /// The topics that the group has offsets for. The headers of a dead letter are not trusted: any
    /// client with WRITE on the dead-letter topic could name a topic that only this command's user
    /// may write to.
    private Set<String> groupTopics = Set.of();

    @Override
    protected void run(Admin admin) throws Exception {
        groupTopics =
                ShareGroupReport.offsets(admin, group).keySet().stream()
                        .map(TopicPartition::topic)
                        .collect(Collectors.toSet());
        var deadLetterTopic = topic == null ? configuredTopic(admin) : topic;
        var partitions = OffsetLookups.selectPartitions(admin, List.of(deadLetterTopic));
        var properties =
                client().properties(
                                Map.of(
                                        "group.id",
                                        DeadLetter.progressGroup(group),
                                        "enable.auto.commit",
                                        "false",
                                        "auto.offset.reset",
                                        "earliest"));
        try (var letters = ByteClients.consumer(properties);
                var originals = new OriginalRecords(admin, client());
                var producer = ByteClients.producer(client().properties(Map.of()))) {
            letters.assign(partitions);
            if (all) {
                letters.seekToBeginning(partitions);
            }
            redrive(letters, originals, producer);
        }
        report(deadLetterTopic);
    }

    private String configuredTopic(Admin admin) throws Exception {
        var config = Lookups.config(admin, ConfigResource.Type.GROUP, group).get();
        var name = Lookups.value(config, TOPIC_CONFIG, "");
        if (name.isBlank()) {
            throw CliException.failure(
                    "Group %s has no dead-letter topic (%s); name one with --from."
                            .formatted(group, TOPIC_CONFIG));
        }
        return name.strip();
    }

    /// Stops at the current end offsets, so that a record that fails again is not sent in a loop.
    private void redrive(
            KafkaConsumer<byte[], byte[]> letters,
            OriginalRecords originals,
            KafkaProducer<byte[], byte[]> producer)
            throws Exception {
        var ends = letters.endOffsets(letters.assignment());
        long lastProgressNanos = System.nanoTime();
        while (ends.entrySet().stream()
                .anyMatch(end -> letters.position(end.getKey()) < end.getValue())) {
            var sent = new ArrayList<Future<RecordMetadata>>();
            var progress = new HashMap<TopicPartition, OffsetAndMetadata>();
            for (var record : letters.poll(POLL_TIMEOUT)) {
                var partition = new TopicPartition(record.topic(), record.partition());
                if (record.offset() < ends.get(partition)) {
                    progress.put(partition, new OffsetAndMetadata(record.offset() + 1));
                    var resent = recordFor(record, originals);
                    if (resent != null && execute) {
                        sent.add(producer.send(resent));
                    }
                }
            }
            for (var result : sent) {
                result.get();
            }
            if (!progress.isEmpty()) {
                lastProgressNanos = System.nanoTime();
                if (execute) {
                    letters.commitSync(progress);
                }
                showProgress();
            } else if (System.nanoTime() - lastProgressNanos > STALL_TIMEOUT.toNanos()) {
                throw CliException.failure(
                        "The dead-letter topic has been unreadable for a minute; run the command again.");
            }
        }
    }

    /// Returns the record to send, or null if there is none.
    private @Nullable ProducerRecord<byte[], byte[]> recordFor(
            ConsumerRecord<byte[], byte[]> record, OriginalRecords originals) throws Exception {
        var letter =
                DeadLetter.parse(record)
                        .filter(parsed -> parsed.group().equals(group) && seen.add(parsed.origin()))
                        .orElse(null);
        if (letter == null) {
            return null;
        }
        var partition = letter.origin().partition();
        var partitionCounts = counts.computeIfAbsent(partition, _ -> new Counts());
        boolean isConsumed = groupTopics.contains(partition.topic());
        var original = isConsumed ? originals.find(letter) : null;
        if (original == null
                && !(isConsumed && letter.hasContent() && originals.exists(partition))) {
            partitionCounts.unavailable++;
            return null;
        }
        partitionCounts.records++;
        return letter.toResend(original);
    }

    private void showProgress() {
        if (session().terminal() && !asJson() && seen.size() >= 10_000) {
            printNotice("%s dead letters read".formatted(seen.size()));
        }
    }

    private void report(String deadLetterTopic) {
        var table = new Table("topic", "partition", "records", "unavailable");
        counts.forEach((partition, each) ->
                table.row(
                        partition.topic(), partition.partition(), each.records, each.unavailable));
        print(table, "%s has no new dead letters of group %s.".formatted(deadLetterTopic, group));
        if (counts.values().stream().anyMatch(each -> each.unavailable > 0)) {
            printNotice(
                    "Unavailable records are skipped: the group has no offsets for their topic, or their partition no longer has them and their dead letters have no copy.");
        }
        if (!execute && !counts.isEmpty()) {
            printNotice("No records were sent; add --execute to send them.");
        }
    }
}

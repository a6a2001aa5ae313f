package io.moldau.benchmarks.groups;

import io.moldau.benchmarks.groups.GapRecordingConsumer.Gap;
import io.moldau.benchmarks.groups.HeartbeatOnlyMember.SharedContext;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.Uuid;

/// Measures how long consumers receive no records from the partitions that they keep while other
/// members join, leave and fail.
///
/// Arguments have the form `name=value`; defaults are in parentheses.
///
/// - `bootstrap` (127.0.0.1:9092): the broker's address
/// - `protocol` (consumer): the members' `group.protocol`
/// - `readers` (3): the number of consumers that stay in the group
/// - `partitions` (24)
/// - `rounds` (10): in each round one member joins, one fails and one leaves
/// - `warm.rounds` (3): warm-up rounds, which are not measured
/// - `between.ms` (2000): the interval between membership changes
/// - `rate.ms` (5): the interval between the records of a partition
/// - `poll.ms` (100): the poll timeout
/// - `retry.backoff.ms` (100): the consumers' setting
/// - `changes` (true): false runs for the same time without membership changes, to show the pauses
///   that the client and the machine cause
public final class GroupPauses {
    private static final int PRINTED_GAPS = 5;
    private static final int CHANGES_PER_ROUND = 4;
    private static final String GROUP = "pauses";

    private final LoadOptions options;
    private final String topic = "pauses-" + Uuid.randomUuid();
    private final String protocol;
    private final long betweenMs;
    private final List<Change> changes = new ArrayList<>();
    private SharedContext shared;

    /// A membership change that triggers a rebalance.
    private record Change(String description, long nanos) {}

    private GroupPauses(LoadOptions options) {
        this.options = options;
        this.protocol = options.text("protocol", "consumer");
        this.betweenMs = options.number("between.ms", 2_000);
    }

    public static void main(String[] arguments) throws Exception {
        new GroupPauses(LoadOptions.of(arguments)).run();
        System.exit(0);
    }

    private void run() throws Exception {
        shared = createTopic();
        var producer = new FixedRateProducer(options.bootstrap(), topic, partitions(), rateMs());
        var consumers =
                IntStream.range(0, options.number("readers", 3))
                        .mapToObj(i -> startConsumer("reader-" + i))
                        .toList();
        while (consumers.stream().mapToInt(GapRecordingConsumer::ownedCount).sum() < partitions()) {
            Thread.sleep(10);
        }
        for (int i = 0; i < options.number("warm.rounds", 3); i++) {
            runRound();
        }
        changes.clear();
        producer.resetLongestStall();
        long startNanos = System.nanoTime();
        for (int i = 0; i < options.number("rounds", 10); i++) {
            runRound();
        }
        print(consumers, producer, startNanos);
        for (var consumer : consumers) {
            consumer.leave();
        }
        producer.stop();
    }

    private int partitions() {
        return options.number("partitions", 24);
    }

    private int rateMs() {
        return options.number("rate.ms", 5);
    }

    private SharedContext createTopic() throws Exception {
        try (var admin = Admin.create(Map.of("bootstrap.servers", options.bootstrap()))) {
            var created = admin.createTopics(List.of(new NewTopic(topic, partitions(), (short) 1)));
            var topics = Map.of(created.topicId(topic).get(), topic);
            admin.listConsumerGroupOffsets(GROUP).all().get();
            return new SharedContext(options.broker(), topics, 0);
        }
    }

    private GapRecordingConsumer startConsumer(String name) {
        var settings = new HashMap<String, Object>();
        settings.put("bootstrap.servers", options.bootstrap());
        settings.put("group.id", GROUP);
        settings.put("group.protocol", protocol);
        settings.put("retry.backoff.ms", options.text("retry.backoff.ms", "100"));
        if (protocol.equals("classic")) {
            settings.put("heartbeat.interval.ms", "1000"); // As in the consumer protocol.
        }
        return new GapRecordingConsumer(
                name, topic, settings, options.number("poll.ms", 100), 2L * rateMs());
    }

    /// Runs one round: a member joins, another joins and is killed, and the first leaves.
    private void runRound() throws InterruptedException {
        if (options.text("changes", "true").equals("false")) {
            recordChange("nothing");
            Thread.sleep(CHANGES_PER_ROUND * betweenMs);
            return;
        }
        recordChange("member joins");
        var temporary = startConsumer("guest");
        Thread.sleep(betweenMs);
        if (protocol.equals("consumer")) {
            recordChange("member joins that will be killed");
            var killed = new HeartbeatOnlyMember(shared, GROUP, 0);
            Thread.sleep(betweenMs);
            killed.kill();
            recordChange("member is killed");
            Thread.sleep(betweenMs);
        }
        recordChange("member leaves");
        temporary.leave();
        Thread.sleep(betweenMs);
    }

    private void recordChange(String description) {
        changes.add(new Change(description, System.nanoTime()));
    }

    private void print(
            List<GapRecordingConsumer> consumers, FixedRateProducer producer, long startNanos) {
        var gaps =
                consumers.stream()
                        .flatMap(consumer -> consumer.gaps().stream())
                        .filter(gap -> gap.endNanos() - startNanos > 0)
                        .sorted(Comparator.comparingLong(Gap::nanos).reversed())
                        .toList();
        var byConsumer =
                consumers.stream()
                        .map(consumer -> longest(gaps, consumer))
                        .collect(Collectors.joining());
        System.out.printf(
                Locale.ROOT,
                "%s changes, protocol %s, a record every %s ms for each of %s partitions%n",
                changes.size(),
                protocol,
                rateMs(),
                partitions());
        System.out.printf(
                Locale.ROOT,
                "longest gap per consumer, over all kept partitions and for a single"
                        + " partition:%s%n",
                byConsumer);
        System.out.printf(
                Locale.ROOT, "longest producer stall: %.1f ms%n", producer.longestStallMs());
        gaps.stream()
                .filter(gap -> gap.partition().equals(Gap.ANY))
                .limit(PRINTED_GAPS)
                .forEach(this::print);
        gaps.stream()
                .filter(gap -> !gap.partition().equals(Gap.ANY))
                .limit(PRINTED_GAPS)
                .forEach(this::print);
    }

    private static String longest(List<Gap> gaps, GapRecordingConsumer consumer) {
        var consumerGaps =
                gaps.stream().filter(gap -> gap.consumerName().equals(consumer.name())).toList();
        double allPartitionsMs =
                consumerGaps.stream()
                        .filter(g -> g.partition().equals(Gap.ANY))
                        .mapToDouble(Gap::ms)
                        .max()
                        .orElse(0);
        double singlePartitionMs = consumerGaps.stream().mapToDouble(Gap::ms).max().orElse(0);
        return String.format(Locale.ROOT, " %.1f and %.1f ms;", allPartitionsMs, singlePartitionMs);
    }

    /// Prints a gap and the membership change that is closest to its start.
    private void print(Gap gap) {
        long gapStartNanos = gap.endNanos() - gap.nanos();
        var nearest =
                changes.stream()
                        .min(
                                Comparator.comparingLong(
                                        change -> Math.abs(change.nanos - gapStartNanos)))
                        .orElseThrow();
        long afterMs = TimeUnit.NANOSECONDS.toMillis(gapStartNanos - nearest.nanos);
        System.out.printf(
                Locale.ROOT,
                "  %s, partition %s: %.1f ms, began %s ms %s '%s'%n",
                gap.consumerName(),
                gap.partition(),
                gap.ms(),
                Math.abs(afterMs),
                afterMs < 0 ? "before" : "after",
                nearest.description);
    }
}

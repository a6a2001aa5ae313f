package io.moldau.benchmarks.groups;

import io.moldau.benchmarks.groups.BareMember.Company;
import io.moldau.benchmarks.groups.Reader.Gap;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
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
    private static final int TOLD = 5;
    private static final int CHANGES_IN_A_ROUND = 4;
    private static final String GROUP = "pauses";

    private final Options options;
    private final String topic = "pauses-" + Uuid.randomUuid();
    private final String protocol;
    private final long betweenMs;
    private final List<Change> changes = new ArrayList<>();
    private Company company;

    /// A membership change that triggers a rebalance.
    private record Change(String what, long nanos) {}

    private GroupPauses(Options options) {
        this.options = options;
        this.protocol = options.text("protocol", "consumer");
        this.betweenMs = options.number("between.ms", 2_000);
    }

    public static void main(String[] arguments) throws Exception {
        new GroupPauses(Options.of(arguments)).run();
        System.exit(0);
    }

    private void run() throws Exception {
        company = create();
        var stream = new Stream(options.bootstrap(), topic, partitions(), rateMs());
        var readers =
                IntStream.range(0, options.number("readers", 3))
                        .mapToObj(i -> reader("reader-" + i))
                        .toList();
        while (readers.stream().mapToInt(Reader::ownedCount).sum() < partitions()) {
            Thread.sleep(10);
        }
        for (int i = 0; i < options.number("warm.rounds", 3); i++) {
            playRound();
        }
        changes.clear();
        stream.forgetStalls();
        long begun = System.nanoTime();
        for (int i = 0; i < options.number("rounds", 10); i++) {
            playRound();
        }
        tell(readers, stream, begun);
        for (var reader : readers) {
            reader.leave();
        }
        stream.stop();
    }

    private int partitions() {
        return options.number("partitions", 24);
    }

    private int rateMs() {
        return options.number("rate.ms", 5);
    }

    private Company create() throws Exception {
        try (var admin = Admin.create(Map.of("bootstrap.servers", options.bootstrap()))) {
            var created = admin.createTopics(List.of(new NewTopic(topic, partitions(), (short) 1)));
            var topics = Map.of(created.topicId(topic).get(), topic);
            admin.listConsumerGroupOffsets(GROUP).all().get();
            return new Company(
                    options.broker(), topics, 0, new Timings(), new Timings(), new LongAdder());
        }
    }

    private Reader reader(String name) {
        var settings = new HashMap<String, Object>();
        settings.put("bootstrap.servers", options.bootstrap());
        settings.put("group.id", GROUP);
        settings.put("group.protocol", protocol);
        settings.put("retry.backoff.ms", options.text("retry.backoff.ms", "100"));
        if (protocol.equals("classic")) {
            settings.put("heartbeat.interval.ms", "1000"); // As in the consumer protocol.
        }
        return new Reader(name, topic, settings, options.number("poll.ms", 100), 2L * rateMs());
    }

    /// Runs one round: a member joins, another joins and is killed, and the first leaves.
    private void playRound() throws InterruptedException {
        if (options.text("changes", "true").equals("false")) {
            changed("nothing");
            Thread.sleep(CHANGES_IN_A_ROUND * betweenMs);
            return;
        }
        changed("member joins");
        var guest = reader("guest");
        Thread.sleep(betweenMs);
        if (protocol.equals("consumer")) {
            changed("member joins that will be killed");
            var victim = new BareMember(company, GROUP, 0);
            Thread.sleep(betweenMs);
            victim.kill();
            changed("member is killed");
            Thread.sleep(betweenMs);
        }
        changed("member leaves");
        guest.leave();
        Thread.sleep(betweenMs);
    }

    private void changed(String what) {
        changes.add(new Change(what, System.nanoTime()));
    }

    private void tell(List<Reader> readers, Stream stream, long begun) {
        var gaps =
                readers.stream()
                        .flatMap(reader -> reader.gaps().stream())
                        .filter(gap -> gap.endNanos() - begun > 0)
                        .sorted(Comparator.comparingLong(Gap::nanos).reversed())
                        .toList();
        var byReader =
                readers.stream().map(reader -> longest(gaps, reader)).collect(Collectors.joining());
        System.out.printf(
                Locale.ROOT,
                "%s changes, protocol %s, a record every %s ms for each of %s partitions%n",
                changes.size(),
                protocol,
                rateMs(),
                partitions());
        System.out.printf(
                Locale.ROOT,
                "longest gap per consumer, over all kept partitions and for a single partition:%s%n",
                byReader);
        System.out.printf(
                Locale.ROOT,
                "longest producer stall: %.1f ms%n",
                stream.longestStallMs());
        gaps.stream()
                .filter(gap -> gap.partition().equals(Gap.ANY))
                .limit(TOLD)
                .forEach(this::tell);
        gaps.stream()
                .filter(gap -> !gap.partition().equals(Gap.ANY))
                .limit(TOLD)
                .forEach(this::tell);
    }

    private static String longest(List<Gap> gaps, Reader reader) {
        var own = gaps.stream().filter(gap -> gap.reader().equals(reader.name())).toList();
        double any =
                own.stream()
                        .filter(g -> g.partition().equals(Gap.ANY))
                        .mapToDouble(Gap::ms)
                        .max()
                        .orElse(0);
        double one = own.stream().mapToDouble(Gap::ms).max().orElse(0);
        return String.format(Locale.ROOT, " %.1f and %.1f ms;", any, one);
    }

    /// Prints a gap and the membership change that is closest to its start.
    private void tell(Gap gap) {
        long beganNanos = gap.endNanos() - gap.nanos();
        var nearest =
                changes.stream()
                        .min(
                                Comparator.comparingLong(
                                        change -> Math.abs(change.nanos - beganNanos)))
                        .orElseThrow();
        long afterMs = TimeUnit.NANOSECONDS.toMillis(beganNanos - nearest.nanos);
        System.out.printf(
                Locale.ROOT,
                "  %s, partition %s: %.1f ms, began %s ms %s '%s'%n",
                gap.reader(),
                gap.partition(),
                gap.ms(),
                Math.abs(afterMs),
                afterMs < 0 ? "before" : "after",
                nearest.what);
    }
}

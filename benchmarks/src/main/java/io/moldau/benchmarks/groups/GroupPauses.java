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

/// For how long members get no record that keep their partitions while others come, go and die.
///
/// Arguments, each `name=value`: `bootstrap` (127.0.0.1:9092); `protocol` (consumer) of the
/// members; `readers` (3) that stay; `partitions` (24); `rounds` (10) of one that joins, one that
/// leaves and one that dies; `between.ms` (2000), from one change to the next; `rate.ms` (5), from
/// one record of a partition to its next; `poll.ms` (100), how long a poll waits;
/// `retry.backoff.ms` (100) of the members; `warm.rounds` (3), which come before and do not count;
/// `changes` (true), where false lets the same time pass with nobody coming or going, and so shows
/// what client and machine cause by themselves.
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

    /// Something that makes the group share its partitions out anew.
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
            settings.put("heartbeat.interval.ms", "1000"); // As the broker asks the others to.
        }
        return new Reader(name, topic, settings, options.number("poll.ms", 100), 2L * rateMs());
    }

    /// One joins, one dies, one leaves.
    private void playRound() throws InterruptedException {
        if (options.text("changes", "true").equals("false")) {
            changed("nothing");
            Thread.sleep(CHANGES_IN_A_ROUND * betweenMs);
            return;
        }
        changed("one joins");
        var guest = reader("guest");
        Thread.sleep(betweenMs);
        if (protocol.equals("consumer")) {
            changed("one joins that will die");
            var victim = new BareMember(company, GROUP, 0);
            Thread.sleep(betweenMs);
            victim.kill();
            changed("it dies");
            Thread.sleep(betweenMs);
        }
        changed("one leaves");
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
                "longest time without a record, of any kept partition and of one:%s%n",
                byReader);
        System.out.printf(
                Locale.ROOT,
                "the producer's own longest stall: %.1f ms%n",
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

    /// With the change that is nearest.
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

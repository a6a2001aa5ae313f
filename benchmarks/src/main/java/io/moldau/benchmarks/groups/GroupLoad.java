package io.moldau.benchmarks.groups;

import io.moldau.benchmarks.groups.BareMember.Company;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.Uuid;

/// Measures the cost of one large group, or of many groups, on a single-node cluster.
///
/// Arguments have the form `name=value`; defaults are in parentheses.
///
/// - `bootstrap` (127.0.0.1:9092): the broker's address
/// - `pid`: the broker's process id, to measure its CPU time and memory
/// - `groups` (1), and `members` (1000) per group
/// - `topics` (10), and `partitions` (1000) per topic
/// - `commit.ms` (0): each member's commit interval; 0 disables commits
/// - `seconds` (20): the duration of the steady-state measurement
/// - `change` (10): the number of members that leave and then join the first group; 0 skips this
public final class GroupLoad {
    private static final long SETTLES_MS = 120_000;
    private static final int STARTED_AT_A_TIME = 20;

    /// An idle broker uses less than this CPU time per second.
    private static final long BUSY_MS = 100;

    private final Options options;
    private final Watched broker;
    private final Company company;
    private final int partitionCount;
    private final List<Deque<BareMember>> groups = new ArrayList<>();

    private GroupLoad(Options options, Map<Uuid, String> topics) {
        this.options = options;
        this.broker = new Watched(options.number("pid", 0));
        this.partitionCount = options.number("partitions", 1_000) * topics.size();
        this.company =
                new Company(
                        options.broker(),
                        topics,
                        options.number("commit.ms", 0),
                        new Timings(),
                        new Timings(),
                        new LongAdder());
    }

    public static void main(String[] arguments) throws Exception {
        var options = Options.of(arguments);
        var load = new GroupLoad(options, create(options));
        load.awaitIdle();
        load.fill();
        load.beQuiet();
        int change = options.number("change", 10);
        if (change > 0) {
            load.change(change);
        }
        System.exit(0); // Leaving the groups would measure nothing new.
    }

    private static Map<Uuid, String> create(Options options)
            throws ExecutionException, InterruptedException {
        long begun = System.nanoTime();
        var ids = new HashMap<Uuid, String>();
        try (var admin = Admin.create(Map.of("bootstrap.servers", options.bootstrap()))) {
            // Kafka creates `__consumer_offsets` on the first group request.
            admin.listConsumerGroupOffsets("load").all().get();
            for (int i = 0; i < options.number("topics", 10); i++) {
                var topic =
                        new NewTopic(
                                "load-" + Uuid.randomUuid(),
                                options.number("partitions", 1_000),
                                (short) 1);
                var id = admin.createTopics(List.of(topic)).topicId(topic.name()).get();
                ids.put(id, topic.name());
            }
        }
        System.out.printf(Locale.ROOT, "%s topics created in %s ms%n", ids.size(), msSince(begun));
        return ids;
    }

    /// Waits until the broker is idle. It may keep working on new topics long after it has
    /// acknowledged their creation.
    private void awaitIdle() throws IOException, InterruptedException {
        long begun = System.nanoTime();
        long beforeMs = 0;
        for (long nowMs = broker.cpuMs(); nowMs - beforeMs > BUSY_MS; nowMs = broker.cpuMs()) {
            beforeMs = nowMs;
            Thread.sleep(1_000);
        }
        System.out.printf(Locale.ROOT, "broker idle after %s ms%n", msSince(begun));
    }

    private static long msSince(long nanos) {
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - nanos);
    }

    /// Starts all members and waits until the groups are stable.
    private void fill() throws Exception {
        long cpuMs = broker.cpuMs();
        long begun = System.nanoTime();
        int count = options.number("groups", 1);
        for (int i = 0; i < count; i++) {
            groups.add(new ArrayDeque<>());
        }
        int members = options.number("members", 1_000);
        int started = 0;
        for (int member = 0; member < members; member++) {
            for (int group = 0; group < count; group++) {
                join(group);
                if (++started % STARTED_AT_A_TIME == 0) {
                    Thread.sleep(
                            10); // Avoids overflowing the listen backlog.
                }
            }
        }
        long joined = System.nanoTime();
        awaitSettled();
        System.out.printf(
                Locale.ROOT,
                "%s members in %s groups: started in %s ms, stable %s ms later, broker CPU %s ms%n",
                members * count,
                count,
                TimeUnit.NANOSECONDS.toMillis(joined - begun),
                msSince(joined),
                broker.cpuMs() - cpuMs);
        tellAnswers();
    }

    private void join(int group) {
        long firstCommitMs =
                company.commitMs() == 0
                        ? 0
                        : (group * 7_919L + groups.get(group).size()) % company.commitMs();
        groups.get(group).add(new BareMember(company, "load-" + group, firstCommitMs));
    }

    private void awaitSettled() throws InterruptedException {
        long begun = System.nanoTime();
        while (!groups.stream().allMatch(this::isSettled)) {
            if (msSince(begun) > SETTLES_MS) {
                throw new IllegalStateException("the groups are not stable after " + SETTLES_MS + " ms");
            }
            Thread.sleep(5);
        }
    }

    /// Returns true if all members have the same epoch and a balanced assignment, and every
    /// partition is owned. The epoch alone is not sufficient: a member that joins between two
    /// target assignments gets the current epoch and no partitions.
    private boolean isSettled(Deque<BareMember> members) {
        int epoch = members.getFirst().epoch();
        int share = partitionCount / members.size();
        int owned = 0;
        for (var member : members) {
            if (member.epoch() != epoch || epoch == 0 || member.ownedCount() < share) {
                return false;
            }
            owned += member.ownedCount();
        }
        return owned == partitionCount;
    }

    private void tellAnswers() {
        System.out.printf(Locale.ROOT, "  heartbeats: %s%n", company.heartbeats().summary());
        if (company.commitMs() > 0) {
            System.out.printf(Locale.ROOT, "  commits: %s%n", company.commits().summary());
        }
        long troubles = company.troubles().sumThenReset();
        if (troubles > 0) {
            System.out.printf(Locale.ROOT, "  errors: %s%n", troubles);
        }
    }

    /// Measures the broker while no member joins or leaves.
    private void beQuiet() throws IOException, InterruptedException {
        long seconds = options.number("seconds", 20);
        long cpuMs = broker.cpuMs();
        Thread.sleep(TimeUnit.SECONDS.toMillis(seconds));
        double used = (broker.cpuMs() - cpuMs) / (double) seconds;
        System.out.printf(
                Locale.ROOT,
                "steady state: broker CPU %.1f ms/s, resident %s MiB, live heap %.0f MiB%n",
                used,
                broker.residentMib(),
                broker.liveHeapMib());
        tellAnswers();
    }

    /// Measures the rebalances after `count` members leave the first group and after as many join
    /// it.
    private void change(int count) throws IOException, InterruptedException {
        var members = groups.getFirst();
        long cpuMs = broker.cpuMs();
        long begun = System.nanoTime();
        for (int i = 0; i < count; i++) {
            members.removeFirst().leave();
        }
        awaitSettled();
        System.out.printf(Locale.ROOT, "%s left: stable after %s ms%n", count, msSince(begun));
        begun = System.nanoTime();
        IntStream.range(0, count).forEach(_ -> join(0));
        awaitSettled();
        System.out.printf(
                Locale.ROOT,
                "%s joined: stable after %s ms, broker CPU for both rebalances %s ms%n",
                count,
                msSince(begun),
                broker.cpuMs() - cpuMs);
        tellAnswers();
    }
}

package io.moldau.benchmarks.groups;

import io.moldau.benchmarks.groups.HeartbeatOnlyMember.SharedContext;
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
    private static final long STABLE_TIMEOUT_MS = 120_000;
    private static final int START_BATCH_SIZE = 20;

    /// An idle broker uses less than this CPU time per second.
    private static final long IDLE_CPU_MS_MAX = 100;

    private final LoadOptions options;
    private final BrokerResourceUsage broker;
    private final SharedContext shared;
    private final int partitionCount;
    private final List<Deque<HeartbeatOnlyMember>> groups = new ArrayList<>();

    private GroupLoad(LoadOptions options, Map<Uuid, String> topics) {
        this.options = options;
        this.broker = new BrokerResourceUsage(options.number("pid", 0));
        this.partitionCount = options.number("partitions", 1_000) * topics.size();
        this.shared = new SharedContext(options.broker(), topics, options.number("commit.ms", 0));
    }

    public static void main(String[] arguments) throws Exception {
        var options = LoadOptions.of(arguments);
        var load = new GroupLoad(options, createTopics(options));
        load.awaitIdle();
        load.joinAll();
        load.measureSteadyState();
        int change = options.number("change", 10);
        if (change > 0) {
            load.replaceMembers(change);
        }
        System.exit(0); // Leaving the groups would measure nothing new.
    }

    private static Map<Uuid, String> createTopics(LoadOptions options)
            throws ExecutionException, InterruptedException {
        long startNanos = System.nanoTime();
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
        System.out.printf(
                Locale.ROOT, "%s topics created in %s ms%n", ids.size(), msSince(startNanos));
        return ids;
    }

    /// Waits until the broker is idle. It may keep working on new topics long after it has
    /// acknowledged their creation.
    private void awaitIdle() throws InterruptedException {
        long startNanos = System.nanoTime();
        long beforeMs = 0;
        for (long nowMs = broker.cpuMs();
                nowMs - beforeMs > IDLE_CPU_MS_MAX;
                nowMs = broker.cpuMs()) {
            beforeMs = nowMs;
            Thread.sleep(1_000);
        }
        System.out.printf(Locale.ROOT, "broker idle after %s ms%n", msSince(startNanos));
    }

    private static long msSince(long nanos) {
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - nanos);
    }

    /// Starts all members and waits until the groups are stable.
    private void joinAll() throws Exception {
        long cpuMs = broker.cpuMs();
        long startNanos = System.nanoTime();
        int count = options.number("groups", 1);
        for (int i = 0; i < count; i++) {
            groups.add(new ArrayDeque<>());
        }
        int members = options.number("members", 1_000);
        int started = 0;
        for (int member = 0; member < members; member++) {
            for (int group = 0; group < count; group++) {
                join(group);
                if (++started % START_BATCH_SIZE == 0) {
                    Thread.sleep(10); // Avoids overflowing the listen backlog.
                }
            }
        }
        long joinedNanos = System.nanoTime();
        awaitStable();
        System.out.printf(
                Locale.ROOT,
                "%s members in %s groups: started in %s ms, stable %s ms later, broker CPU %s ms%n",
                members * count,
                count,
                TimeUnit.NANOSECONDS.toMillis(joinedNanos - startNanos),
                msSince(joinedNanos),
                broker.cpuMs() - cpuMs);
        printLatencies();
    }

    private void join(int group) {
        long firstCommitMs =
                shared.commitMs() == 0
                        ? 0
                        : (group * 7_919L + groups.get(group).size()) % shared.commitMs();
        groups.get(group).add(new HeartbeatOnlyMember(shared, "load-" + group, firstCommitMs));
    }

    private void awaitStable() throws InterruptedException {
        long startNanos = System.nanoTime();
        while (!groups.stream().allMatch(this::isStable)) {
            if (msSince(startNanos) > STABLE_TIMEOUT_MS) {
                throw new IllegalStateException(
                        "the groups are not stable after " + STABLE_TIMEOUT_MS + " ms");
            }
            Thread.sleep(5);
        }
    }

    /// Returns true if all members have the same epoch and a balanced assignment, and every
    /// partition is owned. The epoch alone is not sufficient: a member that joins between two
    /// target assignments gets the current epoch and no partitions.
    private boolean isStable(Deque<HeartbeatOnlyMember> members) {
        int epoch = members.getFirst().epoch();
        int partitionsPerMember = partitionCount / members.size();
        int owned = 0;
        for (var member : members) {
            if (member.epoch() != epoch
                    || epoch == 0
                    || member.ownedCount() < partitionsPerMember) {
                return false;
            }
            owned += member.ownedCount();
        }
        return owned == partitionCount;
    }

    private void printLatencies() {
        System.out.printf(Locale.ROOT, "  heartbeats: %s%n", shared.heartbeats().summary());
        if (shared.commitMs() > 0) {
            System.out.printf(Locale.ROOT, "  commits: %s%n", shared.commits().summary());
        }
        long errors = shared.errors().sumThenReset();
        if (errors > 0) {
            System.out.printf(Locale.ROOT, "  errors: %s%n", errors);
        }
    }

    /// Measures the broker while no member joins or leaves.
    private void measureSteadyState() throws IOException, InterruptedException {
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
        printLatencies();
    }

    /// Measures the rebalances after `count` members leave the first group and after as many join
    /// it.
    private void replaceMembers(int count) throws InterruptedException {
        var members = groups.getFirst();
        long cpuMs = broker.cpuMs();
        long startNanos = System.nanoTime();
        for (int i = 0; i < count; i++) {
            members.removeFirst().leave();
        }
        awaitStable();
        System.out.printf(Locale.ROOT, "%s left: stable after %s ms%n", count, msSince(startNanos));
        startNanos = System.nanoTime();
        IntStream.range(0, count).forEach(_ -> join(0));
        awaitStable();
        System.out.printf(
                Locale.ROOT,
                "%s joined: stable after %s ms, broker CPU for both rebalances %s ms%n",
                count,
                msSince(startNanos),
                broker.cpuMs() - cpuMs);
        printLatencies();
    }
}

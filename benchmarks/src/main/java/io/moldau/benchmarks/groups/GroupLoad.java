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

/// What groups cost a cluster of one node: many members in one group, or many groups.
///
/// Arguments, each `name=value`: `bootstrap` (127.0.0.1:9092); `pid` of the broker, for its
/// processor time and memory; `groups` (1) and `members` of each (1000); `topics` (10) and
/// `partitions` of each (1000); `commit.ms`, how often a member commits (0: never); `seconds` of
/// quiet that are measured (20); `change`, how many members leave the first group, and come (10; 0:
/// none).
public final class GroupLoad {
    private static final long SETTLES_MS = 120_000;
    private static final int STARTED_AT_A_TIME = 20;

    /// Of processor time in a second, more than a broker without work uses.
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
        System.exit(0); // Thousands of goodbyes would tell nothing new.
    }

    private static Map<Uuid, String> create(Options options)
            throws ExecutionException, InterruptedException {
        long begun = System.nanoTime();
        var ids = new HashMap<Uuid, String>();
        try (var admin = Admin.create(Map.of("bootstrap.servers", options.bootstrap()))) {
            // Kafka makes the place for groups when it is first asked for one.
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
        System.out.printf(Locale.ROOT, "%s topics made in %s ms%n", ids.size(), msSince(begun));
        return ids;
    }

    /// A broker may go on for long with topics that it has said to be there.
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

    /// Everybody joins.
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
                            10); // A socket takes only so many at once; others wait for a minute.
                }
            }
        }
        long joined = System.nanoTime();
        awaitSettled();
        System.out.printf(
                Locale.ROOT,
                "%s members of %s groups: all there after %s ms, settled %s ms later, broker's CPU %s ms%n",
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
                throw new IllegalStateException("not settled after " + SETTLES_MS + " ms");
            }
            Thread.sleep(5);
        }
    }

    /// Whether all are in one epoch, each has its share, and each partition is with somebody. The
    /// epoch alone does not tell: who comes between two assignments gets it, and no partitions.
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
            System.out.printf(Locale.ROOT, "  refused or broken: %s%n", troubles);
        }
    }

    /// Nobody comes or goes.
    private void beQuiet() throws IOException, InterruptedException {
        long seconds = options.number("seconds", 20);
        long cpuMs = broker.cpuMs();
        Thread.sleep(TimeUnit.SECONDS.toMillis(seconds));
        double used = (broker.cpuMs() - cpuMs) / (double) seconds;
        System.out.printf(
                Locale.ROOT,
                "quiet: broker's CPU %.1f ms a second, resident %s MiB, live heap %.0f MiB%n",
                used,
                broker.residentMib(),
                broker.liveHeapMib());
        tellAnswers();
    }

    /// Some leave the first group, and as many come.
    private void change(int count) throws IOException, InterruptedException {
        var members = groups.getFirst();
        long cpuMs = broker.cpuMs();
        long begun = System.nanoTime();
        for (int i = 0; i < count; i++) {
            members.removeFirst().leave();
        }
        awaitSettled();
        System.out.printf(Locale.ROOT, "%s left: settled after %s ms%n", count, msSince(begun));
        begun = System.nanoTime();
        IntStream.range(0, count).forEach(_ -> join(0));
        awaitSettled();
        System.out.printf(
                Locale.ROOT,
                "%s came: settled after %s ms, broker's CPU for both %s ms%n",
                count,
                msSince(begun),
                broker.cpuMs() - cpuMs);
        tellAnswers();
    }
}

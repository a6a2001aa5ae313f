package io.moldau.benchmarks.groups;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData.TopicPartitions;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatResponseData;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestPartition;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestTopic;
import org.apache.kafka.common.message.OffsetCommitResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;

/// A consumer group member (KIP-848) that does not fetch, so that thousands fit into one process.
///
/// It heartbeats as Kafka's consumer does: immediately to acknowledge a new assignment, otherwise
/// at the interval that the coordinator returns. It can also commit offsets periodically.
final class BareMember {
    private static final short HEARTBEAT_VERSION = 1;
    private static final short COMMIT_VERSION = 9;
    private static final int REBALANCE_TIMEOUT_MS = 300_000;
    private static final long RETRY_MS = 100;
    private static final int LEAVING = -1;

    /// The state that all members of a run share.
    ///
    /// @param topics topic names by topic id
    /// @param commitMs the commit interval; 0 to disable commits
    record Company(
            InetSocketAddress broker,
            Map<Uuid, String> topics,
            long commitMs,
            Timings heartbeats,
            Timings commits,
            LongAdder troubles) {}

    private final Company company;
    private final String group;
    private final String id = Uuid.randomUuid().toString();
    private final CountDownLatch leaving = new CountDownLatch(1);
    private final CountDownLatch ended = new CountDownLatch(1);
    private final Thread thread;
    private Set<Partition> owned = new HashSet<>();
    private long commitAtNanos;
    private long position;
    private volatile int epoch;
    private volatile int ownedCount;

    private record Partition(Uuid topicId, int index) {}

    /// @param firstCommitMs the delay before the first commit
    BareMember(Company company, String group, long firstCommitMs) {
        this.company = company;
        this.group = group;
        this.commitAtNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(firstCommitMs);
        this.thread = Thread.ofVirtual().start(this::run);
    }

    /// Returns the member epoch of the last assignment that was applied; 0 before the first.
    int epoch() {
        return epoch;
    }

    int ownedCount() {
        return ownedCount;
    }

    private void run() {
        while (!leaves() && !thread().isInterrupted()) {
            try (var wire = new Wire(company.broker, "bare")) {
                stay(wire);
            } catch (IOException e) {
                company.troubles.increment();
                pause(RETRY_MS);
            }
        }
        ended.countDown();
    }

    private static Thread thread() {
        return Thread.currentThread();
    }

    private void stay(Wire wire) throws IOException {
        boolean isNews = true;
        while (!thread().isInterrupted()) {
            if (leaves()) {
                var _ = ask(wire, report().setMemberEpoch(LEAVING));
                return;
            }
            var answer = ask(wire, epoch == 0 ? joining() : isNews ? news() : report());
            var error = Errors.forCode(answer.errorCode());
            if (error != Errors.NONE) {
                company.troubles.increment();
                isNews = true;
                if (error == Errors.UNKNOWN_MEMBER_ID || error == Errors.FENCED_MEMBER_EPOCH) {
                    epoch = 0;
                    owned = new HashSet<>();
                } else {
                    pause(RETRY_MS);
                }
                continue;
            }
            isNews = follow(answer);
            if (!isNews) {
                rest(wire, answer.heartbeatIntervalMs());
            }
        }
    }

    /// Applies the member epoch and assignment of a response.
    ///
    /// @return true if the assignment changed and must be acknowledged
    private boolean follow(ConsumerGroupHeartbeatResponseData answer) {
        epoch = answer.memberEpoch();
        if (answer.assignment() == null) {
            return false;
        }
        var assigned = new HashSet<Partition>();
        for (var topic : answer.assignment().topicPartitions()) {
            topic.partitions().forEach(p -> assigned.add(new Partition(topic.topicId(), p)));
        }
        boolean isNews = !assigned.equals(owned);
        owned = assigned;
        ownedCount = owned.size();
        return isNews;
    }

    /// Waits until the next heartbeat is due, and commits offsets if a commit is due before that.
    private void rest(Wire wire, long intervalMs) throws IOException {
        long reportAtNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(intervalMs);
        if (company.commitMs > 0 && commitAtNanos - reportAtNanos < 0) {
            sleepUntil(commitAtNanos);
            commitAtNanos += TimeUnit.MILLISECONDS.toNanos(company.commitMs);
            if (!leaves() && !owned.isEmpty()) {
                commit(wire);
            }
        }
        sleepUntil(reportAtNanos);
    }

    private void sleepUntil(long atNanos) {
        long leftMs = TimeUnit.NANOSECONDS.toMillis(atNanos - System.nanoTime());
        if (leftMs > 0) {
            pause(leftMs);
        }
    }

    /// Sleeps for `ms`, or until the member leaves or is killed.
    private void pause(long ms) {
        try {
            var _ = leaving.await(ms, TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            thread().interrupt();
        }
    }

    private boolean leaves() {
        return leaving.getCount() == 0;
    }

    private ConsumerGroupHeartbeatRequestData report() {
        return new ConsumerGroupHeartbeatRequestData()
                .setGroupId(group)
                .setMemberId(id)
                .setMemberEpoch(epoch)
                .setTopicPartitions(null);
    }

    private ConsumerGroupHeartbeatRequestData joining() {
        return report().setRebalanceTimeoutMs(REBALANCE_TIMEOUT_MS)
                .setSubscribedTopicNames(List.copyOf(company.topics.values()))
                .setTopicPartitions(List.of());
    }

    private ConsumerGroupHeartbeatRequestData news() {
        var byTopic = new HashMap<Uuid, TopicPartitions>();
        for (var partition : owned) {
            byTopic.computeIfAbsent(partition.topicId, id -> new TopicPartitions().setTopicId(id))
                    .partitions()
                    .add(partition.index);
        }
        return report().setTopicPartitions(List.copyOf(byTopic.values()));
    }

    private ConsumerGroupHeartbeatResponseData ask(
            Wire wire, ConsumerGroupHeartbeatRequestData request) throws IOException {
        long begun = System.nanoTime();
        var answer =
                wire.ask(
                        ApiKeys.CONSUMER_GROUP_HEARTBEAT,
                        HEARTBEAT_VERSION,
                        request,
                        ConsumerGroupHeartbeatResponseData.class);
        company.heartbeats.add(System.nanoTime() - begun);
        return answer;
    }

    private void commit(Wire wire) throws IOException {
        position++;
        var byTopic = new HashMap<Uuid, OffsetCommitRequestTopic>();
        for (var partition : owned) {
            byTopic.computeIfAbsent(
                            partition.topicId,
                            topic ->
                                    new OffsetCommitRequestTopic()
                                            .setName(company.topics.get(topic)))
                    .partitions()
                    .add(
                            new OffsetCommitRequestPartition()
                                    .setPartitionIndex(partition.index)
                                    .setCommittedOffset(position)
                                    .setCommittedMetadata(""));
        }
        var request =
                new OffsetCommitRequestData()
                        .setGroupId(group)
                        .setMemberId(id)
                        .setGenerationIdOrMemberEpoch(epoch)
                        .setTopics(List.copyOf(byTopic.values()));
        long begun = System.nanoTime();
        var answer =
                wire.ask(
                        ApiKeys.OFFSET_COMMIT,
                        COMMIT_VERSION,
                        request,
                        OffsetCommitResponseData.class);
        company.commits.add(System.nanoTime() - begun);
        boolean isDone =
                answer.topics().stream()
                        .flatMap(topic -> topic.partitions().stream())
                        .allMatch(partition -> partition.errorCode() == Errors.NONE.code());
        if (!isDone) {
            company.troubles.increment();
        }
    }

    /// Simulates a killed process: the connection closes and the member does not leave the group.
    void kill() {
        thread.interrupt();
    }

    /// Leaves the group and waits until the member has stopped.
    void leave() throws InterruptedException {
        leaving.countDown();
        ended.await();
    }
}

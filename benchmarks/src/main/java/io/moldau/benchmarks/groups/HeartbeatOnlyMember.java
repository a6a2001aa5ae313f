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
import org.apache.kafka.common.protocol.Errors;

/// A consumer group member (KIP-848) that does not fetch, so that thousands fit into one process.
///
/// It heartbeats as Kafka's consumer does: immediately to acknowledge a new assignment, otherwise
/// at the interval that the coordinator returns. It can also commit offsets periodically.
final class HeartbeatOnlyMember {
    private static final short HEARTBEAT_VERSION = 1;
    private static final short COMMIT_VERSION = 9;
    private static final int REBALANCE_TIMEOUT_MS = 300_000;
    private static final long RETRY_MS = 100;
    private static final int LEAVE_GROUP_MEMBER_EPOCH = -1;

    /// The state that all members of a run share.
    ///
    /// @param topics topic names by topic id
    /// @param commitMs the commit interval; 0 to disable commits
    record SharedContext(
            InetSocketAddress broker,
            Map<Uuid, String> topics,
            long commitMs,
            RequestLatencies heartbeats,
            RequestLatencies commits,
            LongAdder errors) {
        SharedContext(InetSocketAddress broker, Map<Uuid, String> topics, long commitMs) {
            this(
                    broker,
                    topics,
                    commitMs,
                    new RequestLatencies(),
                    new RequestLatencies(),
                    new LongAdder());
        }
    }

    private final SharedContext shared;
    private final String group;
    private final String id = Uuid.randomUuid().toString();
    private final CountDownLatch leaveRequested = new CountDownLatch(1);
    private final Thread thread;
    private Set<Partition> owned = new HashSet<>();
    private long commitAtNanos;
    private long position;
    private volatile int epoch;
    private volatile int ownedCount;

    private record Partition(Uuid topicId, int index) {}

    /// @param firstCommitMs the delay before the first commit
    HeartbeatOnlyMember(SharedContext shared, String group, long firstCommitMs) {
        this.shared = shared;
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
        while (!isLeaving() && !Thread.currentThread().isInterrupted()) {
            try (var connection = new BlockingConnection(shared.broker, "bare")) {
                heartbeatLoop(connection);
            } catch (IOException e) {
                shared.errors.increment();
                sleep(RETRY_MS);
            }
        }
    }

    private void heartbeatLoop(BlockingConnection connection) throws IOException {
        boolean ownedChanged = true;
        while (!Thread.currentThread().isInterrupted()) {
            if (isLeaving()) {
                var _ =
                        sendHeartbeat(
                                connection,
                                heartbeatRequest().setMemberEpoch(LEAVE_GROUP_MEMBER_EPOCH));
                return;
            }
            var response =
                    sendHeartbeat(
                            connection,
                            epoch == 0
                                    ? joinRequest()
                                    : ownedChanged ? ownedPartitionsRequest() : heartbeatRequest());
            var error = Errors.forCode(response.errorCode());
            if (error != Errors.NONE) {
                shared.errors.increment();
                ownedChanged = true;
                if (error == Errors.UNKNOWN_MEMBER_ID || error == Errors.FENCED_MEMBER_EPOCH) {
                    epoch = 0;
                    owned = new HashSet<>();
                } else {
                    sleep(RETRY_MS);
                }
                continue;
            }
            ownedChanged = applyResponse(response);
            if (!ownedChanged) {
                awaitNextHeartbeat(connection, response.heartbeatIntervalMs());
            }
        }
    }

    /// Applies the member epoch and assignment of a response.
    ///
    /// @return true if the assignment changed and must be acknowledged
    private boolean applyResponse(ConsumerGroupHeartbeatResponseData response) {
        epoch = response.memberEpoch();
        if (response.assignment() == null) {
            return false;
        }
        var assigned = new HashSet<Partition>();
        for (var topic : response.assignment().topicPartitions()) {
            topic.partitions().forEach(p -> assigned.add(new Partition(topic.topicId(), p)));
        }
        boolean ownedChanged = !assigned.equals(owned);
        owned = assigned;
        ownedCount = owned.size();
        return ownedChanged;
    }

    /// Waits until the next heartbeat is due, and commits offsets if a commit is due before that.
    private void awaitNextHeartbeat(BlockingConnection connection, long intervalMs)
            throws IOException {
        long heartbeatAtNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(intervalMs);
        if (shared.commitMs > 0 && commitAtNanos - heartbeatAtNanos < 0) {
            sleepUntil(commitAtNanos);
            commitAtNanos += TimeUnit.MILLISECONDS.toNanos(shared.commitMs);
            if (!isLeaving() && !owned.isEmpty()) {
                commit(connection);
            }
        }
        sleepUntil(heartbeatAtNanos);
    }

    private void sleepUntil(long atNanos) {
        long remainingMs = TimeUnit.NANOSECONDS.toMillis(atNanos - System.nanoTime());
        if (remainingMs > 0) {
            sleep(remainingMs);
        }
    }

    /// Sleeps for `ms`, or until the member leaves or is killed.
    private void sleep(long ms) {
        try {
            var _ = leaveRequested.await(ms, TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private boolean isLeaving() {
        return leaveRequested.getCount() == 0;
    }

    private ConsumerGroupHeartbeatRequestData heartbeatRequest() {
        return new ConsumerGroupHeartbeatRequestData()
                .setGroupId(group)
                .setMemberId(id)
                .setMemberEpoch(epoch)
                .setTopicPartitions(null);
    }

    private ConsumerGroupHeartbeatRequestData joinRequest() {
        return heartbeatRequest()
                .setRebalanceTimeoutMs(REBALANCE_TIMEOUT_MS)
                .setSubscribedTopicNames(List.copyOf(shared.topics.values()))
                .setTopicPartitions(List.of());
    }

    private ConsumerGroupHeartbeatRequestData ownedPartitionsRequest() {
        var byTopic = new HashMap<Uuid, TopicPartitions>();
        for (var partition : owned) {
            byTopic.computeIfAbsent(partition.topicId, id -> new TopicPartitions().setTopicId(id))
                    .partitions()
                    .add(partition.index);
        }
        return heartbeatRequest().setTopicPartitions(List.copyOf(byTopic.values()));
    }

    private ConsumerGroupHeartbeatResponseData sendHeartbeat(
            BlockingConnection connection, ConsumerGroupHeartbeatRequestData request)
            throws IOException {
        long startNanos = System.nanoTime();
        var response =
                connection.send(
                        request, HEARTBEAT_VERSION, ConsumerGroupHeartbeatResponseData.class);
        shared.heartbeats.add(System.nanoTime() - startNanos);
        return response;
    }

    private void commit(BlockingConnection connection) throws IOException {
        position++;
        var byTopic = new HashMap<Uuid, OffsetCommitRequestTopic>();
        for (var partition : owned) {
            byTopic.computeIfAbsent(
                            partition.topicId,
                            topic ->
                                    new OffsetCommitRequestTopic()
                                            .setName(shared.topics.get(topic)))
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
        long startNanos = System.nanoTime();
        var response = connection.send(request, COMMIT_VERSION, OffsetCommitResponseData.class);
        shared.commits.add(System.nanoTime() - startNanos);
        boolean succeeded =
                response.topics().stream()
                        .flatMap(topic -> topic.partitions().stream())
                        .allMatch(partition -> partition.errorCode() == Errors.NONE.code());
        if (!succeeded) {
            shared.errors.increment();
        }
    }

    /// Simulates a killed process: the connection closes and the member does not leave the group.
    void kill() {
        thread.interrupt();
    }

    /// Leaves the group and waits until the member has stopped.
    void leave() throws InterruptedException {
        leaveRequested.countDown();
        thread.join();
    }
}

package io.moldau.chaos.workload;

import io.moldau.chaos.history.MicroOp.Poll;
import io.moldau.chaos.history.Operation.Stage;
import io.moldau.chaos.history.OperationAnnotations;
import io.moldau.chaos.history.OperationAnnotations.Commit;
import io.moldau.chaos.history.OperationAnnotations.Rebalance;
import io.moldau.chaos.history.OperationValue;
import io.moldau.chaos.javaclient.JavaClient;
import io.moldau.cli.common.ByteClients;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.apache.kafka.clients.consumer.CloseOptions;
import org.apache.kafka.clients.consumer.ConsumerRebalanceListener;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/// A group member that polls, commits the offsets of the polled records, and records which
/// partitions are assigned and revoked.
final class WorkloadGroupMember extends ClientThread {
    private static final Duration POLL_TIMEOUT = Duration.ofMillis(200);
    private static final Duration COMMIT_TIMEOUT = Duration.ofSeconds(10);

    private final WorkloadContext context;
    private final String group;
    private final Map<String, Object> settings;
    private final GroupProgress progress;
    private final @Nullable TransactionalCommits transactions;
    private final Duration membershipDuration;

    private WorkloadGroupMember(
            WorkloadContext context,
            Map<String, Object> settings,
            GroupProgress progress,
            @Nullable TransactionalCommits transactions,
            Duration membershipDuration) {
        super((String) settings.get("client.id"));
        this.context = context;
        this.group = (String) settings.get("group.id");
        this.settings = settings;
        this.progress = progress;
        this.transactions = transactions;
        this.membershipDuration = membershipDuration;
        start(this::run);
    }

    /// @param assignor the class name of the assignor, which all members of the group must use
    static WorkloadGroupMember classic(
            WorkloadContext context,
            String name,
            String group,
            String assignor,
            GroupProgress progress) {
        var settings = ClientSettings.classicMember(context.config(), name, group, assignor);
        return new WorkloadGroupMember(
                context, settings, progress, null, Duration.ofNanos(Long.MAX_VALUE));
    }

    /// A member with the KIP-848 protocol.
    static WorkloadGroupMember consumerProtocol(
            WorkloadContext context, String name, String group, GroupProgress progress) {
        var settings = ClientSettings.consumerProtocolMember(context.config(), name, group);
        return new WorkloadGroupMember(
                context, settings, progress, null, Duration.ofNanos(Long.MAX_VALUE));
    }

    /// A member with the KIP-848 protocol that commits its offsets in transactions.
    ///
    /// @param membershipDuration after this time it leaves and joins again, which changes the
    ///   epochs of the others
    static WorkloadGroupMember transactional(
            WorkloadContext context,
            String name,
            String group,
            GroupProgress progress,
            TransactionalProducer.Library library,
            Duration membershipDuration) {
        var settings = ClientSettings.consumerProtocolMember(context.config(), name, group);
        return new WorkloadGroupMember(
                context,
                settings,
                progress,
                new TransactionalCommits(context, name, library),
                membershipDuration);
    }

    private void run() {
        while (!isStopping()) {
            var incarnation = new Incarnation(context.history().newProcess());
            boolean cleanShutdown = true;
            try {
                cleanShutdown = incarnation.runUntilStopped();
            } finally {
                incarnation.close(cleanShutdown);
                if (transactions != null) {
                    transactions.close();
                }
            }
            Threads.pause(POLL_TIMEOUT);
        }
    }

    /// One consumer instance, with one process number.
    private final class Incarnation implements ConsumerRebalanceListener {
        private final int process;
        private final KafkaConsumer<byte[], byte[]> consumer;
        private final List<Rebalance> rebalances = new ArrayList<>();
        private final List<Long> keys = LongStream.range(0, context.keys().size()).boxed().toList();
        private OptionalLong firstCommitNanos = OptionalLong.empty();

        /// The positions in the assigned partitions whose commit has not been acknowledged.
        private final Map<TopicPartition, OffsetAndMetadata> uncommitted = new HashMap<>();

        private Incarnation(int process) {
            this.process = process;
            consumer = ByteClients.consumer(settings);
        }

        /// @return true if the consumer should close cleanly, or false if it should simulate a
        ///   crash
        private boolean runUntilStopped() {
            subscribe();
            if (!context.coordinators().call(CoordinatorRequest.JOIN, group, this::poll)) {
                return true;
            }
            while (shouldContinue() && !isDueToLeave()) {
                if (!poll()) {
                    return true;
                }
            }
            boolean crashed = consumeCrashRequest();
            if (crashed) {
                context.history().crash(process, OperationAnnotations.ofGroup(group));
            }
            return !crashed;
        }

        /// Counted from the first commit, because joining may take long on a busy machine.
        private boolean isDueToLeave() {
            return firstCommitNanos.isPresent()
                    && System.nanoTime() - firstCommitNanos.getAsLong()
                            > membershipDuration.toNanos();
        }

        /// @param cleanShutdown true to leave the group; otherwise the coordinator removes the
        ///   member after the session timeout
        private void close(boolean cleanShutdown) {
            var options =
                    cleanShutdown
                            ? CloseOptions.timeout(Duration.ofSeconds(5))
                            : CloseOptions.timeout(Duration.ZERO)
                                    .withGroupMembershipOperation(
                                            CloseOptions.GroupMembershipOperation.REMAIN_IN_GROUP);
            try {
                context.coordinators()
                        .run(CoordinatorRequest.LEAVE, group, () -> consumer.close(options));
            } catch (KafkaException e) {
                context.history().comment(name() + " failed to close cleanly: " + e);
            }
        }

        private void subscribe() {
            var topics =
                    IntStream.range(0, context.keys().size())
                            .mapToObj(key -> context.keys().partition(key).topic())
                            .collect(Collectors.toSet());
            context.history().invoke(process, "subscribe", new OperationValue.Keys(keys));
            consumer.subscribe(topics, this);
            complete(
                    Stage.OK,
                    "subscribe",
                    new OperationValue.Keys(keys),
                    OperationAnnotations.ofGroup(group));
        }

        private boolean poll() {
            var request = OperationValue.of(new Poll());
            context.history().invoke(process, "poll", request);
            try {
                var records = consumer.poll(POLL_TIMEOUT);
                var pollRebalances = List.copyOf(rebalances);
                rebalances.clear();
                context.meter().onPolled(records.count());
                var error = new StringBuilder();
                track(records);
                var commits = uncommitted.isEmpty() ? List.<Commit>of() : commit(error);
                var result = PollResults.valueOf(context.keys(), records);
                context.history()
                        .succeedGroupPoll(
                                process,
                                keys,
                                result,
                                new OperationAnnotations(
                                        group, pollRebalances, commits, error.toString()));
                return true;
            } catch (KafkaException e) {
                complete(Stage.INFO, "poll", request, PollResults.failed(e));
                return false;
            }
        }

        private void track(ConsumerRecords<byte[], byte[]> records) {
            for (var partition : records.partitions()) {
                var last = records.records(partition).getLast();
                uncommitted.put(
                        partition,
                        new OffsetAndMetadata(last.offset() + 1, last.leaderEpoch(), ""));
            }
        }

        /// Commits the pending offsets. A commit fails during a rebalance, so the next poll retries
        /// it even if it returns no records.
        ///
        /// @return the acknowledged commits; empty if the commit was rejected or timed out
        private List<Commit> commit(StringBuilder error) {
            try {
                if (transactions == null) {
                    context.coordinators()
                            .run(
                                    CoordinatorRequest.OFFSET_COMMIT,
                                    group,
                                    () -> consumer.commitSync(uncommitted, COMMIT_TIMEOUT));
                } else {
                    transactions.commit(uncommitted, consumer.groupMetadata());
                }
            } catch (KafkaException e) {
                error.append(e.getClass().getSimpleName());
                return List.of();
            }
            if (firstCommitNanos.isEmpty()) {
                firstCommitNanos = OptionalLong.of(System.nanoTime());
                context.clients()
                        .add(
                                "%s with the %s group protocol"
                                        .formatted(
                                                JavaClient.name(),
                                                settings.getOrDefault(
                                                        "group.protocol", "classic")));
            }
            var commits = new ArrayList<Commit>();
            uncommitted.forEach((partition, position) -> {
                int key = context.keys().key(partition);
                progress.onCommitted(key, position.offset());
                commits.add(new Commit(key, position.offset()));
            });
            uncommitted.clear();
            return commits;
        }

        private void complete(
                Stage type, String f, OperationValue value, OperationAnnotations annotations) {
            context.history().complete(process, type, f, value, annotations);
        }

        @Override
        public void onPartitionsAssigned(Collection<TopicPartition> partitions) {
            track(true, partitions);
        }

        @Override
        public void onPartitionsRevoked(Collection<TopicPartition> partitions) {
            uncommitted.keySet().removeAll(partitions);
            track(false, partitions);
        }

        private void track(boolean assigned, Collection<TopicPartition> partitions) {
            rebalances.add(
                    new Rebalance(
                            assigned, context.clock().nanos(), context.keys().keysOf(partitions)));
        }
    }
}

package io.moldau.chaos.workload;

import io.moldau.chaos.history.Mop.Poll;
import io.moldau.chaos.history.Notes;
import io.moldau.chaos.history.Notes.Commit;
import io.moldau.chaos.history.Notes.Rebalance;
import io.moldau.chaos.history.Operation.Stage;
import io.moldau.chaos.history.Value;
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
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.jspecify.annotations.Nullable;

/// A group member that polls, commits the offsets of the polled records, and records which
/// partitions are assigned and revoked.
final class GroupMember extends ClientThread {
    private static final Duration POLL = Duration.ofMillis(200);
    private static final Duration COMMIT_TIMEOUT = Duration.ofSeconds(10);

    private final Scene scene;
    private final String group;
    private final Map<String, Object> settings;
    private final GroupProgress progress;
    private final @Nullable TransactionalCommits transactions;
    private final Duration membership;

    private GroupMember(
            Scene scene,
            Map<String, Object> settings,
            GroupProgress progress,
            @Nullable TransactionalCommits transactions,
            Duration membership) {
        super((String) settings.get("client.id"));
        this.scene = scene;
        this.group = (String) settings.get("group.id");
        this.settings = settings;
        this.progress = progress;
        this.transactions = transactions;
        this.membership = membership;
        start(this::run);
    }

    /// @param assignor the class name of the assignor, which all members of the group must use
    static GroupMember classic(
            Scene scene, String name, String group, String assignor, GroupProgress progress) {
        var settings = ClientSettings.member(scene.plan(), name, group, assignor);
        return new GroupMember(scene, settings, progress, null, Duration.ofNanos(Long.MAX_VALUE));
    }

    /// A member with the KIP-848 protocol that commits its offsets in transactions.
    ///
    /// @param membership after this time it leaves and joins again, which changes the epochs of the
    ///   others
    static GroupMember transactional(
            Scene scene, String name, String group, GroupProgress progress, Duration membership) {
        var settings = ClientSettings.consumerProtocolMember(scene.plan(), name, group);
        return new GroupMember(
                scene, settings, progress, new TransactionalCommits(scene, name), membership);
    }

    private void run() {
        while (!isStopping()) {
            var life = new Life(scene.history().newProcess());
            boolean stays = true;
            try {
                stays = life.liveUntilTheEnd();
            } finally {
                life.end(stays);
                if (transactions != null) {
                    transactions.close();
                }
            }
            Threads.pause(POLL);
        }
    }

    /// One consumer instance, with one process number.
    private final class Life implements ConsumerRebalanceListener {
        private final int process;
        private final KafkaConsumer<byte[], byte[]> consumer;
        private final List<Rebalance> rebalances = new ArrayList<>();
        private OptionalLong firstCommitNanos = OptionalLong.empty();

        /// The positions in the assigned partitions whose commit has not been acknowledged.
        private final Map<TopicPartition, OffsetAndMetadata> due = new HashMap<>();

        private Life(int process) {
            this.process = process;
            consumer =
                    new KafkaConsumer<>(
                            settings, new ByteArrayDeserializer(), new ByteArrayDeserializer());
        }

        /// @return true if the consumer should close cleanly, or false if it should simulate a
        ///     crash
        private boolean liveUntilTheEnd() {
            subscribe();
            while (goesOn() && !isDueToLeave()) {
                if (!poll()) {
                    return true;
                }
            }
            boolean crashed = takeCrash();
            if (crashed) {
                scene.history().crash(process, Notes.ofGroup(group));
            }
            return !crashed;
        }

        /// Counted from the first commit, because joining may take long on a busy machine.
        private boolean isDueToLeave() {
            return firstCommitNanos.isPresent()
                    && System.nanoTime() - firstCommitNanos.getAsLong() > membership.toNanos();
        }

        /// @param inOrder true to leave the group; otherwise the coordinator removes the member
        ///     after the session timeout
        private void end(boolean inOrder) {
            var options =
                    inOrder
                            ? CloseOptions.timeout(Duration.ofSeconds(5))
                            : CloseOptions.timeout(Duration.ZERO)
                                    .withGroupMembershipOperation(
                                            CloseOptions.GroupMembershipOperation.REMAIN_IN_GROUP);
            try {
                consumer.close(options);
            } catch (KafkaException e) {
                scene.history().note(name() + " failed to close cleanly: " + e);
            }
        }

        private void subscribe() {
            var topics =
                    IntStream.range(0, scene.keys().size())
                            .mapToObj(key -> scene.keys().partition(key).topic())
                            .collect(Collectors.toSet());
            var keys = LongStream.range(0, scene.keys().size()).boxed().toList();
            scene.history().invoke(process, "subscribe", new Value.Keys(keys));
            consumer.subscribe(topics, this);
            complete(Stage.OK, "subscribe", new Value.Keys(keys), Notes.ofGroup(group));
        }

        private boolean poll() {
            var asked = Value.of(new Poll());
            scene.history().invoke(process, "poll", asked);
            try {
                var records = consumer.poll(POLL);
                var given = List.copyOf(rebalances);
                rebalances.clear();
                scene.meter().onPolled(records.count());
                var error = new StringBuilder();
                note(records);
                var commits = due.isEmpty() ? List.<Commit>of() : commit(error);
                var got = PollStep.valueOf(scene.keys(), records);
                complete(Stage.OK, "poll", got, new Notes(group, given, commits, error.toString()));
                return true;
            } catch (KafkaException e) {
                complete(Stage.INFO, "poll", asked, PollStep.failed(e));
                return false;
            }
        }

        private void note(ConsumerRecords<byte[], byte[]> records) {
            for (var partition : records.partitions()) {
                var last = records.records(partition).getLast();
                due.put(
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
                    consumer.commitSync(due, COMMIT_TIMEOUT);
                } else {
                    transactions.commit(due, consumer.groupMetadata());
                }
            } catch (KafkaException e) {
                error.append(e.getClass().getSimpleName());
                return List.of();
            }
            if (firstCommitNanos.isEmpty()) {
                firstCommitNanos = OptionalLong.of(System.nanoTime());
            }
            var commits = new ArrayList<Commit>();
            due.forEach((partition, position) -> {
                int key = scene.keys().key(partition);
                progress.onCommitted(key, position.offset());
                commits.add(new Commit(key, position.offset()));
            });
            due.clear();
            return commits;
        }

        private void complete(Stage type, String f, Value value, Notes notes) {
            scene.history().complete(process, type, f, value, notes);
        }

        @Override
        public void onPartitionsAssigned(Collection<TopicPartition> partitions) {
            note(true, partitions);
        }

        @Override
        public void onPartitionsRevoked(Collection<TopicPartition> partitions) {
            due.keySet().removeAll(partitions);
            note(false, partitions);
        }

        private void note(boolean assigned, Collection<TopicPartition> partitions) {
            rebalances.add(
                    new Rebalance(
                            assigned, scene.clock().nanos(), scene.keys().keysOf(partitions)));
        }
    }
}

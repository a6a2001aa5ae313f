package io.moldau.chaos.sim;

import com.google.errorprone.annotations.Immutable;
import io.moldau.chaos.sim.world.MutationHooks;
import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.CommittedOffsets;
import io.moldau.metadata.GroupImage;
import io.moldau.metadata.MetadataCommand;
import io.moldau.metadata.MetadataCommand.CommitOffsets;
import io.moldau.metadata.MetadataCommand.DeleteGroup;
import io.moldau.metadata.MetadataCommand.DeleteOffsets;
import io.moldau.metadata.MetadataCommand.SaveGroup;
import io.moldau.metadata.MetadataStore;
import io.moldau.metadata.OffsetAndMetadata;
import io.moldau.metadata.Outcome;
import io.moldau.metadata.PartitionCommit;
import io.moldau.metadata.Role;
import io.moldau.metadata.TopicPartitions;
import io.moldau.metadata.machine.MetadataMachine;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.TopicPartition;

/// Bugs injected between the group coordinator and the metadata. The simulator must detect each of
/// them.
enum ClassicGroupMutant implements MutationHooks {
    /// Reads offsets without a read barrier. A node that was paused during a failover returns stale
    /// offsets.
    READS_WITHOUT_A_BARRIER(NoBarrierStore::new),
    /// Commits and saves without a coordinator epoch, so that a deposed coordinator can change the
    /// group.
    IS_NOT_FENCED(UnfencedStore::new),
    /// Does not load the offsets that were committed through another coordinator.
    LOSES_COMMITS_ON_FAILOVER(LocalCommitsOnlyStore::new),
    /// Does not load the members that joined through another coordinator.
    LOSES_MEMBERS_ON_FAILOVER(LocalMembersOnlyStore::new),
    /// Loads an outdated generation, as if it had not replayed the whole log.
    LOADS_A_STALE_GENERATION(StaleGenerationStore::new),
    /// Acknowledges a commit before it is durable.
    ACKNOWLEDGES_COMMITS_EARLY(store -> new EarlyAckStore(store, CommitOffsets.class)),
    /// Sends assignments to the members before they are durable.
    ASSIGNS_BEFORE_IT_IS_DURABLE(store -> new EarlyAckStore(store, SaveGroup.class)),
    /// Treats every commit as coming from a member of the current generation.
    ACCEPTS_COMMITS_OF_OLD_GENERATIONS(store -> store) {
        @Override
        public Committer committer(String memberId, int generation, GroupImage saved) {
            return saved == null || saved.members().isEmpty()
                    ? new Committer(memberId, generation)
                    : new Committer(saved.members().getFirst().memberId(), saved.generation());
        }
    },
    /// Deletes the offsets of a group that still has members (KAFKA-13636).
    DELETES_OFFSETS_OF_AN_ACTIVE_GROUP(OffsetDeletingStore::new);

    /// Wraps the metadata store that the coordinator uses.
    @Immutable
    private interface StoreWrapper {
        MetadataStore wrap(MetadataStore store);
    }

    private final StoreWrapper wrapper;

    ClassicGroupMutant(StoreWrapper wrapper) {
        this.wrapper = wrapper;
    }

    @Override
    public MetadataStore groupStore(MetadataStore store) {
        return wrapper.wrap(store);
    }

    private static final class NoBarrierStore extends DelegatingStore {
        NoBarrierStore(MetadataStore store) {
            super(store);
        }

        @Override
        public CompletableFuture<?> barrier() {
            return CompletableFuture.completedFuture(null);
        }
    }

    private static final class UnfencedStore extends DelegatingStore {
        UnfencedStore(MetadataStore store) {
            super(store);
        }

        @Override
        public CompletableFuture<Outcome> submit(Role role, MetadataCommand command) {
            int any = MetadataCommand.ANY_COORDINATOR;
            if (command instanceof CommitOffsets commit) {
                return store.submit(
                        role,
                        new CommitOffsets(
                                commit.group(),
                                commit.commitTimestampMs(),
                                commit.expireTimestampMs(),
                                commit.topics(),
                                any));
            }
            return store.submit(
                    role,
                    command instanceof SaveGroup(var group, _)
                            ? new SaveGroup(group, any)
                            : command);
        }
    }

    private static final class LocalCommitsOnlyStore extends DelegatingStore
            implements CommittedOffsets {
        private final Set<String> localCommits = new HashSet<>();

        LocalCommitsOnlyStore(MetadataStore store) {
            super(store);
        }

        @Override
        public CompletableFuture<Outcome> submit(Role role, MetadataCommand command) {
            if (command instanceof CommitOffsets commit) {
                for (var topic : commit.topics()) {
                    topic.partitions().forEach(partition -> localCommits.add(partition.metadata()));
                }
            }
            return store.submit(role, command);
        }

        @Override
        public CommittedOffsets offsets() {
            return this;
        }

        @Override
        public OffsetAndMetadata get(String group, String topic, int partition) {
            var committed = store.offsets().get(group, topic, partition);
            return committed == null || !localCommits.contains(committed.metadata())
                    ? null
                    : committed;
        }

        @Override
        public Map<TopicPartition, OffsetAndMetadata> all(String group) {
            var all = store.offsets().all(group);
            all.values().removeIf(committed -> !localCommits.contains(committed.metadata()));
            return all;
        }

        @Override
        public Set<String> groups() {
            return store.offsets().groups();
        }
    }

    private static final class LocalMembersOnlyStore extends DelegatingStore {
        private final Set<String> saved = new HashSet<>();

        LocalMembersOnlyStore(MetadataStore store) {
            super(store);
        }

        @Override
        public CompletableFuture<Outcome> submit(Role role, MetadataCommand command) {
            if (command instanceof SaveGroup(var group, _)) {
                saved.add(group.groupId());
            }
            return store.submit(role, command);
        }

        @Override
        public ClusterImage image() {
            var image = store.image();
            for (var group : List.copyOf(image.groupIds())) {
                if (!saved.contains(group)) {
                    var delete = new DeleteGroup(group, MetadataCommand.ANY_COORDINATOR);
                    image = MetadataMachine.decide(delete, image).image();
                }
            }
            return image;
        }
    }

    private static final class StaleGenerationStore extends DelegatingStore {
        private final Map<String, GroupImage> newest = new HashMap<>();
        private final Map<String, GroupImage> older = new HashMap<>();

        StaleGenerationStore(MetadataStore store) {
            super(store);
        }

        @Override
        public ClusterImage image() {
            var image = store.image();
            for (var id : List.copyOf(image.groupIds())) {
                var group = image.group(id);
                var before = newest.put(id, group);
                if (before != null && before.generation() < group.generation()) {
                    older.put(id, before);
                }
                if (older.containsKey(id)) {
                    var put = new SaveGroup(older.get(id), MetadataCommand.ANY_COORDINATOR);
                    image = MetadataMachine.decide(put, image).image();
                }
            }
            return image;
        }
    }

    /// Deletes the offsets before every tenth commit.
    private static final class OffsetDeletingStore extends DelegatingStore {
        private int commands;

        OffsetDeletingStore(MetadataStore store) {
            super(store);
        }

        @Override
        public CompletableFuture<Outcome> submit(Role role, MetadataCommand command) {
            if (command instanceof CommitOffsets commit && ++commands % 10 == 0) {
                var topics =
                        commit.topics().stream()
                                .map(topic ->
                                        new TopicPartitions(
                                                topic.topic(),
                                                topic.partitions().stream()
                                                        .map(PartitionCommit::partition)
                                                        .toList()))
                                .toList();
                var _ =
                        store.submit(
                                role,
                                new DeleteOffsets(
                                        commit.group(), topics, commit.coordinatorEpoch()));
            }
            return store.submit(role, command);
        }
    }
}

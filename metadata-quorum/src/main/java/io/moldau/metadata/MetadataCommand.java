package io.moldau.metadata;

import io.moldau.env.HostPort;
import io.moldau.metadata.election.FormerLeadership;
import io.moldau.metadata.election.LogRange;
import io.moldau.metadata.election.SyncedTopics;
import io.moldau.metadata.share.ShareGroupChange;
import io.moldau.metadata.share.SharePartitionUpdate;
import io.moldau.metadata.share.ShareStartOffset;
import io.moldau.metadata.streams.StreamsGroupChange;
import io.moldau.proto.backup.BackupChange;
import io.moldau.proto.link.LinkChange;
import io.moldau.proto.metadata.StoredRebalance;
import io.moldau.proto.registry.RegistryChange;
import io.moldau.proto.tiering.TieringChange;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;
import org.pcollections.HashTreePMap;

/// A metadata change requested by an operator, a node or a coordinator. A command carries all
/// inputs needed to apply it deterministically, including the time and random seeds.
///
/// `RequiredRole` lists the [Role] in which each command must be submitted.
public sealed interface MetadataCommand {

    /// Sets the cluster ID. This is the first command of every cluster; a different ID is rejected
    /// afterwards.
    record SetClusterId(String clusterId) implements MetadataCommand {}

    /// Finalizes a higher feature level if every registered node supports it. The level cannot be
    /// lowered again.
    ///
    /// @param clusterId the current cluster ID. Nodes of the first release decode this command as a
    ///   repeated [SetClusterId], which has no effect, so a node that restarts with that release
    ///   while the command is in flight does not fail
    record RaiseFeatureLevel(String clusterId, int level) implements MetadataCommand {}

    /// Written by each new controller of a cluster above the first feature level. It has no effect,
    /// except that nodes that do not support it fail to decode it and stop. Otherwise their state
    /// would silently diverge.
    record RequireFeatureLevel(int level) implements MetadataCommand {}

    /// Registers a node after it has started. The node gets a new node epoch, loses the leaderships
    /// of its previous incarnation, and stays fenced until the controller sees that it has caught
    /// up. The only node of a cluster is unfenced immediately. Registering the same incarnation
    /// again has no effect, so retries are safe.
    ///
    /// @param incarnation a random ID generated at every start of the process
    /// @param directoryId a random ID generated once per metadata directory; a new one means that
    ///   the disk was replaced and the node's data is lost
    /// @param clusterAddress the address for connections from other nodes; `null` for a standalone
    ///   node
    /// @param featureLevel the highest feature level that the node supports
    /// @param knownEpoch the latest epoch of this node ID that the node has seen, or -1. A delayed
    ///   registration from an earlier incarnation has a stale value and is rejected
    /// @param clean true if all records that the node acknowledged are still on its disk
    /// @param intact if not `clean`, the replicas that still have all of them. Requires
    ///   [FeatureLevel#REPLICA_REPAIRS], and is ignored below it
    /// @param synced if not `clean`, the topics of which a power failure cannot have taken any.
    ///   Requires [FeatureLevel#DURABLE_WRITES], and is ignored below it
    record RegisterNode(
            int nodeId,
            Uuid incarnation,
            Uuid directoryId,
            List<NodeEndpoint> endpoints,
            @Nullable HostPort clusterAddress,
            @Nullable String rack,
            int featureLevel,
            long knownEpoch,
            boolean clean,
            Set<PartitionId> intact,
            SyncedTopics synced)
            implements MetadataCommand {

        /// Creates a registration in which `clean` applies to all replicas.
        public RegisterNode(
                int nodeId,
                Uuid incarnation,
                Uuid directoryId,
                List<NodeEndpoint> endpoints,
                @Nullable HostPort clusterAddress,
                @Nullable String rack,
                int featureLevel,
                long knownEpoch,
                boolean clean) {
            this(
                    nodeId,
                    incarnation,
                    directoryId,
                    endpoints,
                    clusterAddress,
                    rack,
                    featureLevel,
                    knownEpoch,
                    clean,
                    Set.of(),
                    SyncedTopics.NONE);
        }

        /// Creates the registration of a standalone node.
        public static RegisterNode standalone(
                int nodeId,
                Uuid incarnation,
                Uuid directoryId,
                List<NodeEndpoint> endpoints,
                @Nullable String rack,
                long knownEpoch) {
            return new RegisterNode(
                    nodeId,
                    incarnation,
                    directoryId,
                    endpoints,
                    null,
                    rack,
                    FeatureLevel.NEWEST,
                    knownEpoch,
                    true);
        }
    }

    /// Unfences a node that has caught up. It becomes the leader of the leaderless partitions that
    /// it is eligible to lead.
    record UnfenceNode(int nodeId, long nodeEpoch) implements MetadataCommand {}

    /// Fences a node that has stopped or timed out. It is removed from every ISR, and new leaders
    /// are elected for its partitions.
    record FenceNode(int nodeId, long nodeEpoch) implements MetadataCommand {}

    /// Starts the controlled shutdown of a node: its leaderships move to other in-sync replicas.
    /// May be repeated until no transfer is pending.
    record BeginControlledShutdown(int nodeId, long nodeEpoch) implements MetadataCommand {}

    /// Unregisters a node. It remains in the replica lists of its partitions until they are
    /// reassigned.
    record UnregisterNode(int nodeId) implements MetadataCommand {}

    /// Prevents a node from being a voter of the metadata quorum, or allows it again. The setting
    /// persists across restarts.
    record SetObserverOnly(int nodeId, boolean observerOnly) implements MetadataCommand {}

    /// Replaces the impairments of a node, and moves leaderships and shrinks ISRs accordingly. The
    /// node's next registration clears them. Requires [FeatureLevel#IMPAIRMENTS].
    record SetImpairments(int nodeId, long nodeEpoch, List<Impairment> impairments)
            implements MetadataCommand {}

    /// Creates a topic.
    ///
    /// @param topicId a random ID generated by the sender
    /// @param assignment the replicas of each partition, preferred leader first; empty to place
    ///   `partitionCount` partitions with `replicationFactor` replicas automatically
    /// @param configs the topic's overrides, already validated by the broker
    /// @param seed the random seed for the placement
    /// @param manual true if the client chose the assignment, which pins the partitions
    record CreateTopic(
            String name,
            Uuid topicId,
            int partitionCount,
            short replicationFactor,
            List<List<Integer>> assignment,
            Map<String, String> configs,
            long seed,
            boolean manual)
            implements MetadataCommand {

        /// Creates the command for a topic whose replicas the balancer may move.
        public CreateTopic(
                String name,
                Uuid topicId,
                int partitionCount,
                short replicationFactor,
                List<List<Integer>> assignment,
                Map<String, String> configs,
                long seed) {
            this(
                    name,
                    topicId,
                    partitionCount,
                    replicationFactor,
                    assignment,
                    configs,
                    seed,
                    false);
        }

        /// Creates the command for a topic whose replicas are placed automatically.
        public static CreateTopic withAutomaticPlacement(
                String name,
                Uuid topicId,
                int partitionCount,
                int replicationFactor,
                Map<String, String> configs,
                long seed) {
            return new CreateTopic(
                    name,
                    topicId,
                    partitionCount,
                    (short) replicationFactor,
                    List.of(),
                    configs,
                    seed);
        }
    }

    /// Deletes a topic, its configuration and every offset committed for it.
    record DeleteTopic(Uuid topicId) implements MetadataCommand {}

    /// The commands that require [FeatureLevel#TOPIC_TRASH].
    sealed interface TrashCommand extends MetadataCommand {}

    /// Like [DeleteTopic], but keeps all that [RestoreTopic] needs in the [TopicTrash].
    record TrashTopic(Uuid topicId, long deletedAtMs, long expiresAtMs) implements TrashCommand {}

    /// Restores a topic from the trash, with its ID, configuration and committed offsets.
    ///
    /// @param keepsExpired whether the topic gets `retention.ms=-1`; from feature level 20
    record RestoreTopic(Uuid topicId, boolean keepsExpired) implements TrashCommand {
        public RestoreTopic(Uuid topicId) {
            this(topicId, false);
        }
    }

    /// Removes a topic from the trash. The nodes then delete its records.
    record PurgeTopic(Uuid topicId) implements TrashCommand {}

    /// Adds partitions to a topic.
    ///
    /// @param newTotal the new partition count, including the existing partitions
    /// @param assignment the replicas of the added partitions; empty to place them automatically
    /// @param manual see [CreateTopic]
    record CreatePartitions(
            String topic, int newTotal, List<List<Integer>> assignment, long seed, boolean manual)
            implements MetadataCommand {

        /// Creates the command for partitions whose replicas the balancer may move.
        public CreatePartitions(
                String topic, int newTotal, List<List<Integer>> assignment, long seed) {
            this(topic, newTotal, assignment, seed, false);
        }
    }

    /// Changes the configuration overrides of one resource. The broker has already validated them.
    ///
    /// @param replaceAll true to delete every override that `changes` does not set, as the
    ///   non-incremental AlterConfigs request does
    record AlterConfigs(ConfigResource resource, List<ConfigChange> changes, boolean replaceAll)
            implements MetadataCommand {}

    /// Allocates a block of [ClusterImage#PRODUCER_ID_BLOCK_SIZE] producer IDs to a node.
    record AllocateProducerIds(int nodeId, long nodeEpoch) implements MetadataCommand {}

    /// A command of a group's coordinator. It contains the coordinator's epoch at every feature
    /// level, and is rejected if that is stale.
    sealed interface GroupCommand extends MetadataCommand {
        /// The most metadata that a group may have.
        int COMPRESSIBLE_BYTES_MAX = 32 << 20;

        Role.GroupCoordinator coordinator();
    }

    /// Commits offsets of one group. The outcome lists the topics that no longer exist.
    ///
    /// @param expireTimestampMs the expiry time that the client requested (OffsetCommit v2–4), or
    ///   -1
    /// @param coordinatorEpoch the leader epoch of the group's `__consumer_offsets` partition in
    ///   which the sender is the coordinator, or [#ANY_COORDINATOR]
    record CommitOffsets(
            String group,
            long commitTimestampMs,
            long expireTimestampMs,
            List<TopicCommits> topics,
            int coordinatorEpoch)
            implements GroupCommand {
        @Override
        public Role.GroupCoordinator coordinator() {
            return new Role.GroupCoordinator(group, coordinatorEpoch);
        }

        public OffsetBlock toBlock() {
            return OffsetBlock.of(
                    group, commitTimestampMs, expireTimestampMs, topics, coordinatorEpoch);
        }
    }

    /// The compact representation of [CommitOffsets], used from feature level 2.
    record CommitBlock(OffsetBlock offsets) implements GroupCommand {
        @Override
        public Role.GroupCoordinator coordinator() {
            return new Role.GroupCoordinator(offsets.group(), offsets.coordinatorEpoch());
        }
    }

    /// Deletes committed offsets of one group. Offsets that do not exist are ignored.
    ///
    /// @param coordinatorEpoch see [CommitOffsets]
    record DeleteOffsets(String group, List<TopicPartitions> topics, int coordinatorEpoch)
            implements GroupCommand {
        @Override
        public Role.GroupCoordinator coordinator() {
            return new Role.GroupCoordinator(group, coordinatorEpoch);
        }
    }

    /// Turns committed offsets of one group into [expired ones][CommittedOffsets#expired()].
    ///
    /// @param removesGroup true to expire all of its offsets, and to remove the rest of the group
    ///   as [DeleteGroup] does, except for its offsets in open transactions
    /// @param coordinatorEpoch see [CommitOffsets]
    record ExpireOffsets(
            String group, List<TopicPartitions> topics, boolean removesGroup, int coordinatorEpoch)
            implements GroupCommand {
        @Override
        public Role.GroupCoordinator coordinator() {
            return new Role.GroupCoordinator(group, coordinatorEpoch);
        }
    }

    /// Deletes the expired offsets of these groups. Their other offsets stay.
    record DropExpiredOffsets(List<String> groups) implements MetadataCommand {}

    /// Saves the state of a classic group.
    ///
    /// @param coordinatorEpoch see [CommitOffsets]
    record SaveGroup(GroupImage group, int coordinatorEpoch) implements GroupCommand {
        @Override
        public Role.GroupCoordinator coordinator() {
            return new Role.GroupCoordinator(group.groupId(), coordinatorEpoch);
        }
    }

    /// Deletes a group and its committed offsets.
    ///
    /// @param coordinatorEpoch see [CommitOffsets]
    record DeleteGroup(String group, int coordinatorEpoch) implements GroupCommand {
        @Override
        public Role.GroupCoordinator coordinator() {
            return new Role.GroupCoordinator(group, coordinatorEpoch);
        }
    }

    /// Saves the changes to a consumer group (KIP-848) since its coordinator last saved it. Creates
    /// the group if it does not exist, and replaces a classic group with the same ID.
    ///
    /// @param epoch the group epoch; see [ConsumerGroupImage]
    /// @param removed the IDs of the removed members
    /// @param membersWithStoredTopics the IDs of the changed members that keep their stored topics,
    ///   from [FeatureLevel#SHARED_SUBSCRIPTIONS] on
    /// @param replacesAllMembers true if `changed` contains all members of the group
    /// @param coordinatorEpoch see [CommitOffsets]
    record ChangeConsumerGroup(
            String group,
            int epoch,
            long stateTimestampMs,
            List<ConsumerGroupImage.Member> changed,
            List<String> removed,
            Set<String> membersWithStoredTopics,
            boolean replacesAllMembers,
            int coordinatorEpoch)
            implements GroupCommand {
        @Override
        public Role.GroupCoordinator coordinator() {
            return new Role.GroupCoordinator(group, coordinatorEpoch);
        }

        public ConsumerGroupImage applyTo(ConsumerGroupImage before) {
            var members =
                    replacesAllMembers
                            ? HashTreePMap.<String, ConsumerGroupImage.Member>empty()
                            : before.members().minusAll(removed);
            for (var member : changed) {
                var stored =
                        membersWithStoredTopics.contains(member.memberId())
                                ? members.get(member.memberId())
                                : null;
                members =
                        members.plus(
                                member.memberId(),
                                stored == null ? member : member.withTopics(stored.topics()));
            }
            return new ConsumerGroupImage(before.groupId(), epoch, stateTimestampMs, members);
        }
    }

    /// Saves the changes to a streams group (KIP-1071). Creates the group if it does not exist, and
    /// replaces a classic group with the same ID.
    ///
    /// @param coordinatorEpoch see [CommitOffsets]
    record ChangeStreamsGroup(StreamsGroupChange change, int coordinatorEpoch)
            implements GroupCommand {
        @Override
        public Role.GroupCoordinator coordinator() {
            return new Role.GroupCoordinator(change.groupId(), coordinatorEpoch);
        }
    }

    /// A change to share groups (KIP-932), which requires [FeatureLevel#SHARE_GROUPS].
    sealed interface ShareCommand extends MetadataCommand {}

    /// Saves the changes to a share group, and creates the group if it does not exist.
    record ChangeShareGroup(ShareGroupChange change, int coordinatorEpoch)
            implements ShareCommand, GroupCommand {
        @Override
        public Role.GroupCoordinator coordinator() {
            return new Role.GroupCoordinator(change.groupId(), coordinatorEpoch);
        }
    }

    /// Resets or deletes share partitions of an empty group.
    record AlterShareOffsets(
            String group,
            List<ShareStartOffset> offsets,
            List<Uuid> deletedTopics,
            int coordinatorEpoch)
            implements ShareCommand, GroupCommand {
        @Override
        public Role.GroupCoordinator coordinator() {
            return new Role.GroupCoordinator(group, coordinatorEpoch);
        }
    }

    /// Saves share partitions for their leader. Each is accepted or rejected separately.
    record SaveSharePartitions(List<SharePartitionUpdate> updates) implements ShareCommand {}

    /// Changes a partition's ISR as its leader proposes, like Kafka's AlterPartition request.
    /// Completes a reassignment once the target replicas are in sync.
    ///
    /// @param leaderEpoch the sender's leader epoch
    /// @param partitionEpoch the partition epoch known to the sender; a stale one is rejected
    record AlterPartition(
            Uuid topicId, int partition, int leaderEpoch, int partitionEpoch, List<IsrMember> isr)
            implements MetadataCommand {}

    /// Several [AlterPartition] commands from one node, applied as if they were submitted in order.
    /// From feature level 2, commands that are queued together are batched in this form.
    record AlterPartitionBatch(List<AlterPartition> changes) implements MetadataCommand {}

    /// Removes a replica from the ISR at the request of its node, because the disk failed or is
    /// full, or the log is corrupt. If it was the leader, another eligible replica is elected if
    /// there is one.
    ///
    /// A replica that has lost records repeats the command after it has left the ISR. That bumps
    /// the leader epoch, so the leader discards the replica's earlier progress even if leadership
    /// does not move.
    ///
    /// @param leaderEpoch the leader epoch known to the sender; any but the current one is rejected
    /// @param recordsLost true if the replica may have lost records that it had acknowledged
    /// @param logLost true if the last known leader has started without any of its records, so that
    ///   another replica takes its place; requires [FeatureLevel#REPLICA_REPAIRS]
    record LeaveIsr(
            int nodeId,
            long nodeEpoch,
            Uuid topicId,
            int partition,
            int leaderEpoch,
            boolean recordsLost,
            boolean logLost)
            implements MetadataCommand {
        public LeaveIsr(
                int nodeId,
                long nodeEpoch,
                Uuid topicId,
                int partition,
                int leaderEpoch,
                boolean recordsLost) {
            this(nodeId, nodeEpoch, topicId, partition, leaderEpoch, recordsLost, false);
        }
    }

    /// Runs leader elections for some or all partitions.
    ///
    /// @param topics the partitions, or `null` for all partitions of the cluster
    record ElectLeaders(ElectionType type, @Nullable List<TopicPartitions> topics)
            implements MetadataCommand {
        /// Returns an unclean election for the selected partitions; empty if there are none.
        public static Optional<MetadataCommand> unclean(
                Iterable<TopicImage> topics, BiPredicate<TopicImage, Integer> isSelected) {
            var selected = new ArrayList<TopicPartitions>();
            for (var topic : topics) {
                var partitions =
                        IntStream.range(0, topic.partitions().size())
                                .boxed()
                                .filter(i -> isSelected.test(topic, i))
                                .toList();
                if (!partitions.isEmpty()) {
                    selected.add(new TopicPartitions(topic.name(), partitions));
                }
            }
            return selected.isEmpty()
                    ? Optional.empty()
                    : Optional.of(new ElectLeaders(ElectionType.UNCLEAN, selected));
        }
    }

    /// The commands that require [FeatureLevel#LOG_COMPARISONS].
    sealed interface ComparisonCommand extends MetadataCommand {}

    /// Reports a node's logs of partitions that [compare them][PartitionImage#isComparingLogs()].
    /// The last answer that an election needs elects the leader.
    ///
    /// @param nowMs the wall-clock time
    record ReportLogs(int nodeId, long nodeEpoch, long nowMs, List<ReportedLog> logs)
            implements ComparisonCommand {}

    /// Elects a leader for each partition that may do without the replicas that have not answered.
    record EndComparisons(List<ComparedPartition> partitions) implements ComparisonCommand {}

    /// @param leaderEpoch the epoch in which the partition has no leader; it is skipped in any
    ///   other
    record ComparedPartition(PartitionId id, int leaderEpoch) {}

    /// One log within [ReportLogs].
    record ReportedLog(
            ComparedPartition partition, LogRange log, @Nullable FormerLeadership former) {}

    /// Starts or cancels partition reassignments.
    ///
    /// @param manual true if a client chose the targets, which pins the partitions
    record AlterReassignments(List<Reassignment> reassignments, boolean manual)
            implements MetadataCommand {

        /// Creates reassignments that do not pin their partitions.
        public AlterReassignments(List<Reassignment> reassignments) {
            this(reassignments, false);
        }
    }

    /// Assigns a producer ID and epoch to a transactional ID. Fences the previous producer with
    /// this transactional ID and aborts its open transaction.
    ///
    /// @param currentProducer the producer's current ID and epoch if it requests an epoch bump
    ///   (KIP-360); null for a new producer
    /// @param nowMs the wall-clock time
    record InitProducerId(
            String transactionalId,
            int timeoutMs,
            @Nullable ProducerEpoch currentProducer,
            long nowMs)
            implements MetadataCommand {}

    /// Adds partitions and consumer groups to a transaction, like Kafka's AddPartitionsToTxn and
    /// AddOffsetsToTxn requests. Starts a transaction if none is open.
    record AddPartitionsToTxn(
            String transactionalId,
            ProducerEpoch producer,
            List<PartitionId> partitions,
            List<String> groups,
            long nowMs)
            implements MetadataCommand {}

    /// Adds offsets that take effect if the transaction commits.
    ///
    /// @param addsGroup true to add the group to the transaction implicitly; if false, it must have
    ///   been added before
    /// @param aborts the producer's [TransactionImage#aborts()] when the request was admitted
    record TxnOffsetCommit(
            String transactionalId,
            ProducerEpoch producer,
            boolean addsGroup,
            OffsetBlock offsets,
            long nowMs,
            int aborts)
            implements GroupCommand {
        /// For a producer that has aborted no transaction in its epoch.
        public TxnOffsetCommit(
                String transactionalId,
                ProducerEpoch producer,
                boolean addsGroup,
                OffsetBlock offsets,
                long nowMs) {
            this(transactionalId, producer, addsGroup, offsets, nowMs, 0);
        }

        @Override
        public Role.GroupCoordinator coordinator() {
            return new Role.GroupCoordinator(offsets.group(), offsets.coordinatorEpoch());
        }
    }

    /// Commits or aborts a transaction. Its offsets take effect or are discarded immediately. Its
    /// committed records become visible to `read_committed` consumers once the partition leaders
    /// have written the markers.
    ///
    /// @param bumpEpoch true to bump the producer epoch, which fences the current one (KIP-890)
    record EndTransaction(
            String transactionalId,
            ProducerEpoch producer,
            boolean isCommit,
            boolean bumpEpoch,
            long nowMs)
            implements MetadataCommand {}

    /// Confirms that partition leaders have written transaction markers and that these are
    /// committed.
    record ConfirmTxnMarkers(List<TxnMarker> markers) implements MetadataCommand {}

    /// Removes transactional IDs that have been inactive since `unusedSinceMs`.
    record ExpireTransactionalIds(List<String> transactionalIds, long unusedSinceMs)
            implements MetadataCommand {}

    /// Performs one step of the import from a stopped Kafka cluster.
    record ImportFromKafka(ImportCommand step) implements MetadataCommand {}

    /// A change to users, delegation tokens, ACLs or quotas. A cluster below
    /// [FeatureLevel#SECURITY] rejects these commands, and they must not be written to its log.
    sealed interface SecurityCommand extends MetadataCommand {}

    /// Atomically sets and deletes SCRAM credentials of a user. A user without credentials is
    /// removed.
    ///
    /// @param deletions the mechanisms whose credentials to delete; each must exist
    record AlterUser(
            String name,
            Map<ScramMechanism, SaltedCredential> upsertions,
            Set<ScramMechanism> deletions)
            implements SecurityCommand {}

    /// Creates a user if it does not exist. An existing user keeps its credentials, and becomes an
    /// admin if `user` is one. The command can therefore be submitted at every start.
    record EnsureUser(UserImage user) implements SecurityCommand {}

    /// Stores a new delegation token. Idempotent.
    record IssueToken(TokenImage token) implements SecurityCommand {}

    /// Changes the expiry time of a delegation token.
    ///
    /// @param expiryTimestampMs the new expiry time, or null to remove the token immediately
    record SetTokenExpiry(String tokenId, @Nullable Long expiryTimestampMs)
            implements SecurityCommand {}

    /// Removes the delegation tokens that expired before the given time.
    record RemoveExpiredTokens(long expiredBeforeMs) implements SecurityCommand {}

    /// Creates an ACL. Has no effect if it already exists.
    record CreateAcl(AclBinding acl) implements SecurityCommand {}

    /// Deletes an ACL. Has no effect if it does not exist.
    record DeleteAcl(AclBinding acl) implements SecurityCommand {}

    /// Applies `change`, unless `remaining` would not exist afterwards. Requires
    /// [FeatureLevel#KEPT_ADMINISTRATOR].
    record KeepAdministrator(SecurityCommand change, Administrator remaining)
            implements SecurityCommand {
        /// The error if `remaining` would not exist.
        public static final Errors CONFLICT = Errors.INVALID_UPDATE_VERSION;
    }

    /// Changes the quotas of one entity.
    record AlterQuotas(QuotaEntity entity, List<QuotaChange> changes) implements SecurityCommand {}

    /// Changes a cluster link or its topics; see `link.proto`. Requires
    /// [FeatureLevel#CLUSTER_LINKS].
    record ChangeLink(LinkChange change) implements MetadataCommand {
        /// Omits the content, which may include credentials.
        @Override
        public String toString() {
            return "ChangeLink[%s, %s]".formatted(change.getLink(), change.getKindCase());
        }
    }

    /// Changes the state of tiered storage; see `tiering.proto`. Requires
    /// [FeatureLevel#TIERED_STORAGE].
    record ChangeTiering(TieringChange change) implements MetadataCommand {}

    /// A step of a backup or a restore; see `backup.proto`.
    record ChangeBackups(BackupChange change) implements MetadataCommand {
        /// Restored links contain credentials.
        @Override
        public String toString() {
            return "ChangeBackups[%s]"
                    .formatted(change.hasPublishTopics() ? change.getKindCase() : change);
        }
    }

    /// Adds users, ACLs, offsets and the like to a cluster that is being restored and has its
    /// topics. Loading them again changes nothing.
    record LoadRestoredMetadata(long restoreId, List<ImportEntry> entries)
            implements MetadataCommand {}

    /// Adds to the [RebalanceLog]. Requires [FeatureLevel#REBALANCE_LOG].
    record RecordRebalance(String group, int coordinatorEpoch, StoredRebalance rebalance)
            implements GroupCommand {
        @Override
        public Role.GroupCoordinator coordinator() {
            return new Role.GroupCoordinator(group, coordinatorEpoch);
        }
    }

    /// Changes the schema registry; see `registry.proto`.
    record ChangeRegistry(RegistryChange change) implements MetadataCommand {
        /// Omits the schemas, which are large.
        @Override
        public String toString() {
            return "ChangeRegistry[%s %s]"
                    .formatted(change.getKindCase(), change.getSubject().getSubject());
        }
    }

    /// Changes the balancer's state, or starts its moves. Requires [FeatureLevel#BALANCER].
    record ChangeBalancer(BalancerCommand change) implements MetadataCommand {}

    /// One change within [AlterQuotas].
    ///
    /// @param value the new limit, or null to remove the quota
    record QuotaChange(QuotaKey key, @Nullable Double value) {}

    /// The marker of one transaction in one partition.
    ///
    /// @param span null if the marker bumps the epoch, or below [FeatureLevel#TRANSACTION_OUTCOMES]
    record TxnMarker(
            ProducerEpoch producer, PartitionId partition, @Nullable TransactionSpan span) {
        public TxnMarker(ProducerEpoch producer, PartitionId partition) {
            this(producer, partition, null);
        }
    }

    /// The coordinator epoch of group commands that were not sent by a coordinator. Skips the epoch
    /// check.
    int ANY_COORDINATOR = -1;

    /// @param nodeEpoch the epoch of the incarnation that is in sync; a node that has restarted
    ///   since then is rejected (KIP-903)
    record IsrMember(int nodeId, long nodeEpoch) {}

    /// @param target the target replicas, preferred leader first; `null` cancels the reassignment
    record Reassignment(String topic, int partition, @Nullable List<Integer> target) {}

    /// The replicas that [ElectLeaders] may elect.
    enum ElectionType {
        /// The first replica, if it is in sync.
        PREFERRED,
        /// The best live replica if the partition has no leader, even if acknowledged records are
        /// lost.
        UNCLEAN
    }

    /// One change within [AlterConfigs].
    ///
    /// @param value `null` only for [ConfigOp#DELETE]
    /// @param fallback the value that APPEND and SUBTRACT modify if there is no override yet
    record ConfigChange(
            String name, ConfigOp op, @Nullable String value, @Nullable String fallback) {
        public static ConfigChange set(String name, String value) {
            return new ConfigChange(name, ConfigOp.SET, value, null);
        }

        public static ConfigChange delete(String name) {
            return new ConfigChange(name, ConfigOp.DELETE, null, null);
        }
    }

    /// Kafka's four incremental operations; the last two treat the value as a comma-separated list.
    enum ConfigOp {
        SET,
        DELETE,
        APPEND,
        SUBTRACT
    }
}

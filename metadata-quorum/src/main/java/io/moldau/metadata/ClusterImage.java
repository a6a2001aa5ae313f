package io.moldau.metadata;

import io.moldau.metadata.backup.Backups;
import io.moldau.metadata.collection.HashTrie;
import io.moldau.metadata.link.Links;
import io.moldau.metadata.schema.SchemasImage;
import io.moldau.metadata.share.ShareGroupsImage;
import io.moldau.metadata.streams.StreamsGroupImage;
import io.moldau.metadata.tier.TieredLogs;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Set;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;
import org.jspecify.annotations.Nullable;
import org.pcollections.HashTreePMap;
import org.pcollections.PMap;

/// All metadata except committed offsets, as of one applied log index. Immutable; a new image
/// shares all unchanged structures with its predecessor.
public final class ClusterImage {
    /// The controller ID while the leader of the quorum is unknown.
    public static final int NO_CONTROLLER = -1;

    /// The number of producer IDs that one [MetadataCommand.AllocateProducerIds] allocates.
    public static final int PRODUCER_ID_BLOCK_SIZE = 1000;

    static final ClusterImage EMPTY =
            new ClusterImage(
                    Parts.EMPTY, ImageIndexes.EMPTY, DeletedTopics.EMPTY, 0, NO_CONTROLLER);

    /// The replicated part of the image. It is equal on any two nodes at the same applied index.
    ///
    /// @param firstBrokerEpoch rises with each change of [#firstLiveBroker()] and each of its
    ///   restarts; 0 below [FeatureLevel#ROLE_EPOCHS]
    /// @param namesByCollisionKey the names of topics that contain '.' or '_', keyed by the name
    ///   with each '.' replaced by '_'
    public record Parts(
            String clusterId,
            int featureLevel,
            long lastNodeEpoch,
            long firstBrokerEpoch,
            long nextProducerId,
            PMap<Integer, NodeImage> nodes,
            HashTrie<String, TopicImage> topics,
            HashTrie<Uuid, TopicImage> topicsById,
            PMap<String, String> namesByCollisionKey,
            TopicTrash trash,
            DeletedTopics deletedTopics,
            HashTrie<ConfigResource, PMap<String, String>> configs,
            PMap<String, GroupImage> groups,
            PMap<String, ConsumerGroupImage> consumerGroups,
            PMap<String, StreamsGroupImage> streamsGroups,
            ShareGroupsImage shareGroups,
            TransactionsImage transactions,
            PMap<String, UserImage> users,
            PMap<String, TokenImage> tokens,
            Acls acls,
            Links links,
            TieredLogs tieredLogs,
            Backups backups,
            BalancerImage balancer,
            PMap<QuotaEntity, PMap<QuotaKey, Double>> quotas,
            ImportImage kafkaImport,
            SchemasImage schemas,
            RebalanceLog rebalances) {
        static final Parts EMPTY =
                new Parts(
                        "",
                        FeatureLevel.INITIAL.number(),
                        0,
                        0,
                        0,
                        HashTreePMap.empty(),
                        HashTrie.empty(),
                        HashTrie.empty(),
                        HashTreePMap.empty(),
                        TopicTrash.EMPTY,
                        DeletedTopics.EMPTY,
                        HashTrie.empty(),
                        HashTreePMap.empty(),
                        HashTreePMap.empty(),
                        HashTreePMap.empty(),
                        ShareGroupsImage.EMPTY,
                        TransactionsImage.EMPTY,
                        HashTreePMap.empty(),
                        HashTreePMap.empty(),
                        Acls.EMPTY,
                        Links.EMPTY,
                        TieredLogs.EMPTY,
                        Backups.EMPTY,
                        BalancerImage.EMPTY,
                        HashTreePMap.empty(),
                        ImportImage.NONE,
                        SchemasImage.EMPTY,
                        RebalanceLog.EMPTY);
    }

    private final Parts parts;
    private final ImageIndexes indexes;

    /// The deletions that this node has applied from the log since it loaded a snapshot, while the
    /// feature level did not allow them in [Parts]. They must not affect the result of a command.
    private final DeletedTopics localDeletions;

    private final long appliedIndex;
    private final int controllerId;

    ClusterImage(
            Parts parts,
            ImageIndexes indexes,
            DeletedTopics localDeletions,
            long appliedIndex,
            int controllerId) {
        this.parts = parts;
        this.indexes = indexes;
        this.localDeletions = localDeletions;
        this.appliedIndex = appliedIndex;
        this.controllerId = controllerId;
    }

    /// Returns the image to which no command has been applied.
    public static ClusterImage empty() {
        return EMPTY;
    }

    /// Returns the same metadata with a later applied index.
    public ClusterImage at(long index) {
        return index == appliedIndex
                ? this
                : new ClusterImage(parts, indexes, localDeletions, index, controllerId);
    }

    /// Returns the same metadata with `id` as the controller. The controller ID is not replicated:
    /// each node learns it from the quorum.
    public ClusterImage withController(int id) {
        return id == controllerId
                ? this
                : new ClusterImage(parts, indexes, localDeletions, appliedIndex, id);
    }

    /// Returns the nodes and topics without any other metadata or index, for a holder that may keep
    /// it long after it is outdated. The whole image would keep all groups and transactions of its
    /// time in memory.
    public ClusterImage withOnlyNodesAndTopics() {
        var none = Parts.EMPTY;
        var kept =
                new Parts(
                        none.clusterId,
                        none.featureLevel,
                        none.lastNodeEpoch,
                        none.firstBrokerEpoch,
                        none.nextProducerId,
                        parts.nodes,
                        parts.topics,
                        parts.topicsById,
                        none.namesByCollisionKey,
                        none.trash,
                        none.deletedTopics,
                        none.configs,
                        none.groups,
                        none.consumerGroups,
                        none.streamsGroups,
                        none.shareGroups,
                        none.transactions,
                        none.users,
                        none.tokens,
                        none.acls,
                        none.links,
                        none.tieredLogs,
                        none.backups,
                        none.balancer,
                        none.quotas,
                        none.kafkaImport,
                        none.schemas,
                        none.rebalances);
        return new ClusterImage(
                kept, ImageIndexes.EMPTY, DeletedTopics.EMPTY, appliedIndex, controllerId);
    }

    /// Returns false if at most the applied index differs. Compares by identity, because unchanged
    /// parts are shared.
    @SuppressWarnings("ReferenceEquality")
    public boolean differsFrom(ClusterImage other) {
        return parts != other.parts || controllerId != other.controllerId;
    }

    /// Returns the topics that were created, changed or deleted since `earlier`. The time is linear
    /// in their number, unless one of the images descends from a snapshot and the other does not.
    public List<TopicChange> topicChangesSince(ClusterImage earlier) {
        var changes = new ArrayList<TopicChange>();
        parts.topics.forEachDifference(
                earlier.parts.topics,
                (_, before, after) -> changes.add(new TopicChange(before, after)));
        return changes;
    }

    ImageIndexes indexes() {
        return indexes;
    }

    DeletedTopics localDeletions() {
        return localDeletions;
    }

    /// Returns the resources whose overrides changed since `earlier`, including those whose last
    /// override was deleted. The time is as for [#topicChangesSince].
    public List<ConfigResource> configChangesSince(ClusterImage earlier) {
        var changed = new ArrayList<ConfigResource>();
        parts.configs.forEachDifference(
                earlier.parts.configs, (resource, _, _) -> changed.add(resource));
        return changed;
    }

    /// Returns the cluster ID, or an empty string until it is set.
    public String clusterId() {
        return parts.clusterId;
    }

    /// Returns the index of the last log entry applied to this image.
    public long appliedIndex() {
        return appliedIndex;
    }

    /// Returns true if any registered node has an [Impairment].
    public boolean hasImpairedNodes() {
        return nodes().values().stream().anyMatch(NodeImage::isImpaired);
    }

    /// Returns the finalized feature level, which every node supports. It never decreases.
    public int featureLevel() {
        return parts.featureLevel;
    }

    /// Returns true if no node has registered twice, and therefore none has restarted with a
    /// different version. Each registration takes the next node epoch, starting at 1.
    public boolean isNew() {
        return nodes().values().stream().allMatch(node -> node.nodeEpoch() <= nodes().size());
    }

    /// Returns true if the cluster has finalized the level of `feature`.
    public boolean supports(FeatureLevel feature) {
        return feature.isIn(featureLevel());
    }

    /// Returns true if `level` will be finalized shortly: a new cluster raises its feature level
    /// automatically once its nodes have registered.
    public boolean isAboutToReach(FeatureLevel level) {
        return isNew()
                && nodes().values().stream().allMatch(node -> level.isIn(node.featureLevel()));
    }

    /// Returns the ID of the leader of the metadata quorum, or [#NO_CONTROLLER].
    public int controllerId() {
        return controllerId;
    }

    public Map<Integer, NodeImage> nodes() {
        return parts.nodes;
    }

    /// Returns true, in constant time, if no node has been edited between the two images.
    @SuppressWarnings("ReferenceEquality")
    public boolean hasSameNodesAs(ClusterImage other) {
        return parts.nodes == other.parts.nodes;
    }

    /// Returns the registered nodes that are not controller-only.
    public List<NodeImage> brokers() {
        return parts.nodes.values().stream().filter(NodeImage::isBroker).toList();
    }

    /// Returns the lowest ID of a broker that is not fenced, or -1. That broker does the cluster's
    /// work in the object store, which a controller-only node cannot reach.
    public int firstLiveBroker() {
        return brokers().stream()
                .filter(node -> !node.fenced())
                .mapToInt(NodeImage::id)
                .min()
                .orElse(-1);
    }

    public @Nullable NodeImage node(int id) {
        return parts.nodes.get(id);
    }

    public @Nullable TopicImage topic(String name) {
        return parts.topics.get(name);
    }

    public @Nullable TopicImage topic(Uuid id) {
        return parts.topicsById.get(id);
    }

    public @Nullable String topicName(Uuid id) {
        var topic = topic(id);
        return topic == null ? null : topic.name();
    }

    public Collection<TopicImage> topics() {
        return parts.topics.values();
    }

    /// Returns the topics of which the node has a replica, without visiting the others.
    public List<TopicImage> topicsOn(int nodeId) {
        return indexes.topicsByNode().of(nodeId).keySet().stream().map(parts.topics::get).toList();
    }

    /// Returns true if the node has a replica of any partition of the topic.
    public boolean hasReplicaOn(int nodeId, String topic) {
        return indexes.topicsByNode().of(nodeId).containsKey(topic);
    }

    /// Returns true, in constant time, if no topic has been edited between the two images.
    @SuppressWarnings("ReferenceEquality")
    public boolean hasSameTopicsAs(ClusterImage other) {
        return parts.topics == other.parts.topics;
    }

    /// Returns the names of the topics in ascending order.
    public NavigableSet<String> topicNames() {
        return indexes.topicNames();
    }

    public PartitionCounts partitionCounts() {
        return indexes.partitionCounts();
    }

    /// Returns the deleted topics that can be restored.
    public TopicTrash trash() {
        return parts.trash;
    }

    /// Returns true if a command has deleted the topic and it cannot be restored. Returns false for
    /// a topic that is merely missing; see [DeletedTopics]. The result may differ between nodes, so
    /// a decision must not use it.
    public boolean wasDeleted(Uuid topicId) {
        return topic(topicId) == null
                && !trash().contains(topicId)
                && (parts.deletedTopics.ids().contains(topicId)
                        || localDeletions.ids().contains(topicId));
    }

    public @Nullable PartitionImage partition(String topic, int partition) {
        return partitionOf(topic(topic), partition);
    }

    public @Nullable PartitionImage partition(PartitionId id) {
        return partitionOf(topic(id.topicId()), id.partition());
    }

    private static @Nullable PartitionImage partitionOf(@Nullable TopicImage topic, int index) {
        return topic == null || !topic.hasPartition(index) ? null : topic.partitions().get(index);
    }

    /// Returns the configuration overrides of a resource, or an empty map. The name of a BROKER
    /// resource is the node ID, or empty for the cluster-wide defaults.
    public Map<String, String> configs(ConfigResource resource) {
        return parts.configs.getOrDefault(resource, HashTreePMap.empty());
    }

    /// Returns all resources that have an override.
    public Set<ConfigResource> configResources() {
        return parts.configs.keySet();
    }

    /// Returns the number of resources of a type that have an override.
    public int configCount(ConfigResource.Type type) {
        return indexes.configCounts().getOrDefault(type, 0);
    }

    public @Nullable GroupImage group(String id) {
        return parts.groups.get(id);
    }

    /// Returns the IDs of the saved classic groups. Groups that have only committed offsets are in
    /// [CommittedOffsets#groups()].
    public Collection<String> groupIds() {
        return parts.groups.keySet();
    }

    /// Returns the consumer groups (KIP-848) by group ID. None of them is in [#groupIds()].
    public Map<String, ConsumerGroupImage> consumerGroups() {
        return parts.consumerGroups;
    }

    public @Nullable ConsumerGroupImage consumerGroup(String id) {
        return parts.consumerGroups.get(id);
    }

    /// Returns the streams groups (KIP-1071) by group ID.
    public Map<String, StreamsGroupImage> streamsGroups() {
        return parts.streamsGroups;
    }

    public @Nullable StreamsGroupImage streamsGroup(String id) {
        return parts.streamsGroups.get(id);
    }

    public ShareGroupsImage shareGroups() {
        return parts.shareGroups;
    }

    /// Returns true if a group of any type is saved under the ID.
    public boolean hasGroup(String id) {
        return group(id) != null
                || consumerGroup(id) != null
                || streamsGroup(id) != null
                || shareGroups().group(id) != null;
    }

    /// Returns the number of saved groups of all types.
    public int groupCount() {
        return parts.groups.size()
                + parts.consumerGroups.size()
                + parts.streamsGroups.size()
                + parts.shareGroups.groups().size();
    }

    public TransactionsImage transactions() {
        return parts.transactions;
    }

    /// Returns the users by name.
    public Map<String, UserImage> users() {
        return parts.users;
    }

    public @Nullable UserImage user(String name) {
        return parts.users.get(name);
    }

    /// Returns the delegation tokens by ID, including expired tokens that have not been removed
    /// yet.
    public Map<String, TokenImage> tokens() {
        return parts.tokens;
    }

    public Links links() {
        return parts.links;
    }

    public TieredLogs tieredLogs() {
        return parts.tieredLogs;
    }

    public Backups backups() {
        return parts.backups;
    }

    public BalancerImage balancer() {
        return parts.balancer;
    }

    public SchemasImage schemas() {
        return parts.schemas;
    }

    public RebalanceLog rebalances() {
        return parts.rebalances;
    }

    public Acls acls() {
        return parts.acls;
    }

    /// Returns the client quotas by entity. Returns the same instance until a command changes a
    /// quota.
    public Map<QuotaEntity, ? extends Map<QuotaKey, Double>> quotas() {
        return parts.quotas;
    }

    /// Returns the progress of the import from Kafka that created this cluster, if any.
    public ImportImage kafkaImport() {
        return parts.kafkaImport;
    }

    public Parts parts() {
        return parts;
    }
}

package io.moldau.metadata;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;
import org.jspecify.annotations.Nullable;
import org.pcollections.HashTreePMap;
import org.pcollections.PMap;

/// All metadata at one applied index, but for committed offsets. Immutable; a new image shares all
/// that did not change with the one before.
public final class ClusterImage {
    /// Leader of the quorum is not known.
    public static final int NO_CONTROLLER = -1;

    /// Producer ids that one [MetadataCommand.AllocateProducerIds] hands out.
    public static final int PRODUCER_ID_BLOCK = 1000;

    /// What this build can do, see [FeatureLevel].
    public static final int FEATURE_LEVEL = FeatureLevel.NEWEST;

    /// Since which transactions are served.
    public static final int TRANSACTIONS_LEVEL = 2;

    /// Since which users, access rules and quotas are kept.
    public static final int SECURITY_LEVEL = 3;

    /// Since which groups of KIP-848 are served.
    public static final int CONSUMER_GROUPS_LEVEL = 3;

    /// From this level on a command may take 8 MiB instead of 2 MiB.
    public static final int LARGE_COMMANDS_LEVEL = 5;

    /// The level from which every transaction starts with a command, and pending transactional
    /// offsets are ordered with the other commands of their group.
    public static final int ORDERED_TRANSACTIONS_LEVEL = 5;

    /// What every cluster can do.
    static final int FIRST_FEATURE_LEVEL = 1;

    static final ClusterImage EMPTY = new ClusterImage(Parts.EMPTY, 0, NO_CONTROLLER);

    /// What is replicated, and nothing else: two nodes at one index have equal parts.
    ///
    /// @param dottedNames topics with a '.' or '_' in their name, by the name with all '.' made '_'
    record Parts(
            String clusterId,
            int featureLevel,
            long lastNodeEpoch,
            long nextProducerId,
            PMap<Integer, NodeImage> nodes,
            PMap<String, TopicImage> topics,
            PMap<Uuid, TopicImage> topicsById,
            PMap<String, String> dottedNames,
            PMap<ConfigResource, PMap<String, String>> configs,
            PMap<String, GroupImage> groups,
            PMap<String, ConsumerGroupImage> consumerGroups,
            TransactionsImage transactions,
            PMap<String, UserImage> users,
            PMap<String, TokenImage> tokens,
            AccessRules accessRules,
            PMap<QuotaEntity, PMap<QuotaKey, Double>> quotas) {
        static final Parts EMPTY =
                new Parts(
                        "",
                        FIRST_FEATURE_LEVEL,
                        0,
                        0,
                        HashTreePMap.empty(),
                        HashTreePMap.empty(),
                        HashTreePMap.empty(),
                        HashTreePMap.empty(),
                        HashTreePMap.empty(),
                        HashTreePMap.empty(),
                        HashTreePMap.empty(),
                        TransactionsImage.EMPTY,
                        HashTreePMap.empty(),
                        HashTreePMap.empty(),
                        AccessRules.EMPTY,
                        HashTreePMap.empty());
    }

    private final Parts parts;
    private final long appliedIndex;
    private final int controllerId;

    ClusterImage(Parts parts, long appliedIndex, int controllerId) {
        this.parts = parts;
        this.appliedIndex = appliedIndex;
        this.controllerId = controllerId;
    }

    /// The image of a cluster that does not exist yet.
    public static ClusterImage empty() {
        return EMPTY;
    }

    /// The same metadata, seen at a later index.
    public ClusterImage at(long index) {
        return index == appliedIndex ? this : new ClusterImage(parts, index, controllerId);
    }

    /// The same metadata, with `id` leading the quorum. Who leads is not replicated here: each node
    /// learns it from the quorum itself.
    public ClusterImage withController(int id) {
        return id == controllerId ? this : new ClusterImage(parts, appliedIndex, id);
    }

    /// False if only the index moved. Compares by identity: parts that no command changed are
    /// shared.
    @SuppressWarnings("ReferenceEquality")
    public boolean differsFrom(ClusterImage other) {
        return parts != other.parts || controllerId != other.controllerId;
    }

    /// What happened to topics since `earlier`. Costs nothing when nothing did, and else one look
    /// at every topic.
    @SuppressWarnings("ReferenceEquality") // What no command changed is shared, not copied.
    public List<TopicChange> topicChangesSince(ClusterImage earlier) {
        if (parts.topics == earlier.parts.topics) {
            return List.of();
        }
        var changes = new ArrayList<TopicChange>();
        for (var topic : topics()) {
            var before = earlier.topic(topic.name());
            if (before != topic) {
                changes.add(new TopicChange(before, topic));
            }
        }
        for (var before : earlier.topics()) {
            if (topic(before.name()) == null) {
                changes.add(new TopicChange(before, null));
            }
        }
        return changes;
    }

    /// Resources whose overrides changed since `earlier`, those that lost their last one included.
    /// Costs nothing when nothing did, and else one look at every resource that has an override.
    @SuppressWarnings("ReferenceEquality") // What no command changed is shared, not copied.
    public Set<ConfigResource> configChangesSince(ClusterImage earlier) {
        if (parts.configs == earlier.parts.configs) {
            return Set.of();
        }
        var changed = new HashSet<ConfigResource>();
        parts.configs.forEach((resource, overrides) -> {
            if (earlier.parts.configs.get(resource) != overrides) {
                changed.add(resource);
            }
        });
        for (var resource : earlier.parts.configs.keySet()) {
            if (!parts.configs.containsKey(resource)) {
                changed.add(resource);
            }
        }
        return changed;
    }

    /// Empty until the cluster is named.
    public String clusterId() {
        return parts.clusterId;
    }

    /// Index of the last log entry that is in this image.
    public long appliedIndex() {
        return appliedIndex;
    }

    /// What every node of the cluster can do, for good: it never falls.
    public int featureLevel() {
        return parts.featureLevel;
    }

    /// Whether no node has started twice yet, hence none with another version: each registration
    /// has an epoch of its own, counted from 1.
    public boolean isNew() {
        return nodes().values().stream().allMatch(node -> node.nodeEpoch() <= nodes().size());
    }

    /// Whether `level` is a matter of moments: a new cluster raises its own when its nodes are
    /// there.
    public boolean isAboutToReach(int level) {
        return isNew() && nodes().values().stream().allMatch(node -> node.featureLevel() >= level);
    }

    /// The node that leads the metadata quorum, or [#NO_CONTROLLER].
    public int controllerId() {
        return controllerId;
    }

    public Map<Integer, NodeImage> nodes() {
        return parts.nodes;
    }

    /// The registered nodes without the controller-only ones.
    public List<NodeImage> brokers() {
        return parts.nodes.values().stream().filter(NodeImage::isBroker).toList();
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

    public @Nullable PartitionImage partition(String topic, int partition) {
        var image = topic(topic);
        return image == null || !image.hasPartition(partition)
                ? null
                : image.partitions().get(partition);
    }

    /// Overrides of a resource; empty when there are none. The name of a BROKER resource is the
    /// node id, or empty for what holds for all nodes.
    public Map<String, String> configs(ConfigResource resource) {
        return parts.configs.getOrDefault(resource, HashTreePMap.empty());
    }

    /// Every resource that has an override.
    public Set<ConfigResource> configResources() {
        return parts.configs.keySet();
    }

    public @Nullable GroupImage group(String id) {
        return parts.groups.get(id);
    }

    /// Groups whose state was saved; groups with committed offsets alone are in
    /// [CommittedOffsets#groups()].
    public Collection<String> groupIds() {
        return parts.groups.keySet();
    }

    /// Groups of KIP-848 by their id. None of them is among [#groupIds()].
    public Map<String, ConsumerGroupImage> consumerGroups() {
        return parts.consumerGroups;
    }

    public @Nullable ConsumerGroupImage consumerGroup(String id) {
        return parts.consumerGroups.get(id);
    }

    public TransactionsImage transactions() {
        return parts.transactions;
    }

    /// Users by their name.
    public Map<String, UserImage> users() {
        return parts.users;
    }

    public @Nullable UserImage user(String name) {
        return parts.users.get(name);
    }

    /// Delegation tokens by their id, those that have expired a short while ago included.
    public Map<String, TokenImage> tokens() {
        return parts.tokens;
    }

    public AccessRules accessRules() {
        return parts.accessRules;
    }

    /// What each client may use of the cluster's nodes, by whom it is for. The same object for as
    /// long as no command changes any.
    public Map<QuotaEntity, ? extends Map<QuotaKey, Double>> quotas() {
        return parts.quotas;
    }

    Parts parts() {
        return parts;
    }
}

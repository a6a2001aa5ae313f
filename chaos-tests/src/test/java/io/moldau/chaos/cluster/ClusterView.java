package io.moldau.chaos.cluster;

import static io.moldau.testing.TestClients.get;
import static org.awaitility.Awaitility.await;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.FeatureUpdate;
import org.apache.kafka.clients.admin.FeatureUpdate.UpgradeType;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.clients.admin.UpdateFeaturesOptions;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartitionInfo;

/// Queries a cluster through the admin client and waits for changes in its state.
public final class ClusterView implements AutoCloseable {
    private static final Duration TIMEOUT = Duration.ofMinutes(1);
    private static final String FEATURE = "moldau.version";

    private final Admin admin;

    public ClusterView(String bootstrap) {
        this(bootstrap, Map.of());
    }

    /// @param clientSecurity the client's security settings
    public ClusterView(String bootstrap, Map<String, Object> clientSecurity) {
        var settings = new HashMap<>(clientSecurity);
        settings.put("bootstrap.servers", bootstrap);
        settings.put("reconnect.backoff.max.ms", "200");
        settings.put("request.timeout.ms", "5000");
        admin = Admin.create(settings);
    }

    public Admin admin() {
        return admin;
    }

    /// Creates a topic and waits until all its replicas are in the ISR.
    public void create(NewTopic topic) {
        get(admin.createTopics(List.of(topic)).all());
        awaitFullIsr(topic.name());
    }

    /// Finalizes the highest supported feature level, like `moldau cluster upgrade finalize`.
    void finalizeUpgrade() {
        var supported = get(admin.describeFeatures().featureMetadata()).supportedFeatures();
        var update = new FeatureUpdate(supported.get(FEATURE).maxVersion(), UpgradeType.UPGRADE);
        get(admin.updateFeatures(Map.of(FEATURE, update), new UpdateFeaturesOptions()).all());
    }

    /// Returns the finalized feature level.
    public int featureLevel() {
        var finalized = get(admin.describeFeatures().featureMetadata()).finalizedFeatures();
        return finalized.get(FEATURE).maxVersionLevel();
    }

    public List<TopicPartitionInfo> partitions(String topic) {
        return description(topic).partitions();
    }

    private TopicDescription description(String topic) {
        return get(admin.describeTopics(List.of(topic)).allTopicNames()).get(topic);
    }

    /// Returns the ID of the partition's leader, or -1 if it has none.
    public int leader(String topic, int partition) {
        var leader = partitions(topic).get(partition).leader();
        return leader == null || leader.isEmpty() ? -1 : leader.id();
    }

    public List<Integer> isr(String topic, int partition) {
        return ids(partitions(topic).get(partition).isr());
    }

    private static List<Integer> ids(List<Node> nodes) {
        return nodes.stream().map(Node::id).sorted().toList();
    }

    /// Returns the ID of the metadata quorum's leader.
    public int controller() {
        return get(admin.describeMetadataQuorum().quorumInfo()).leaderId();
    }

    /// Returns the ID of the group's coordinator.
    public int coordinator(String group) {
        var described = get(admin.describeConsumerGroups(List.of(group)).all());
        return described.get(group).coordinator().id();
    }

    /// Waits until every partition has a leader and all its replicas are in the ISR.
    public void awaitFullIsr(String topic) {
        await("full ISR of " + topic)
                .atMost(TIMEOUT)
                .pollInterval(Duration.ofMillis(50))
                .ignoreExceptions()
                .until(() ->
                        partitions(topic).stream()
                                .allMatch(p ->
                                        p.leader() != null
                                                && p.isr().size() == p.replicas().size()));
    }

    /// Waits until the ISR of every partition has exactly `size` replicas.
    public void awaitIsr(String topic, int size) {
        await("ISR of " + size + " for " + topic)
                .atMost(TIMEOUT)
                .pollInterval(Duration.ofMillis(50))
                .ignoreExceptions()
                .until(() -> partitions(topic).stream().allMatch(p -> p.isr().size() == size));
    }

    /// Waits until the partition's leader is `nodeId`; -1 means no leader.
    public void awaitLeader(String topic, int partition, int nodeId) {
        await("leader %s of %s-%s".formatted(nodeId, topic, partition))
                .atMost(TIMEOUT)
                .pollInterval(Duration.ofMillis(50))
                .ignoreExceptions()
                .until(() -> leader(topic, partition) == nodeId);
    }

    /// Waits until the cluster has exactly `count` live nodes.
    public void awaitNodes(int count) {
        await(count + " nodes")
                .atMost(TIMEOUT)
                .pollInterval(Duration.ofMillis(50))
                .ignoreExceptions()
                .until(() -> get(admin.describeCluster().nodes()).size() == count);
    }

    @Override
    public void close() {
        admin.close(Duration.ZERO);
    }
}

package io.moldau.cli.admin;

import io.moldau.cli.common.CliException;
import io.moldau.cli.common.Lookups;
import io.moldau.metadata.NodeEndpoint;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.DescribeClusterOptions;
import org.apache.kafka.clients.admin.ListTopicsOptions;
import org.apache.kafka.clients.admin.QuorumInfo;
import org.apache.kafka.clients.admin.RaftVoterEndpoint;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartitionInfo;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;

/// A point-in-time description of the cluster's nodes, quorum and topics.
///
/// @param nodes the brokers, including fenced ones
public record ClusterState(
        List<Node> nodes, QuorumInfo quorum, Collection<TopicDescription> topics) {
    private static final long CONTACT_TIMEOUT_MS = 3_000;

    /// Omits a topic that is deleted between the requests.
    public static ClusterState describe(Admin admin) throws Exception {
        var names = admin.listTopics(new ListTopicsOptions().listInternal(true)).names();
        var cluster = describeNodes(admin);
        var topics = new ArrayList<TopicDescription>();
        for (var topic : admin.describeTopics(names.get()).topicNameValues().values()) {
            Lookups.find(topic, UnknownTopicOrPartitionException.class).ifPresent(topics::add);
        }
        return new ClusterState(cluster.nodes(), cluster.quorum(), topics);
    }

    /// Returns a description without topics.
    static ClusterState describeNodes(Admin admin) throws Exception {
        var cluster =
                admin.describeCluster(new DescribeClusterOptions().includeFencedBrokers(true));
        var quorum = admin.describeMetadataQuorum().quorumInfo();
        return new ClusterState(
                cluster.nodes().get().stream().sorted(Comparator.comparingInt(Node::id)).toList(),
                quorum.get(),
                List.of());
    }

    /// Returns the brokers and the controller-only nodes, ordered by id.
    public List<Node> allNodes() {
        var controllers =
                quorum.nodes().values().stream()
                        .filter(member ->
                                nodes.stream().noneMatch(node -> node.id() == member.nodeId()))
                        .filter(member ->
                                member.endpoints().stream().anyMatch(ClusterState::isController))
                        .map(this::controller);
        return Stream.concat(nodes.stream(), controllers)
                .sorted(Comparator.comparingInt(Node::id))
                .toList();
    }

    private static boolean isController(RaftVoterEndpoint endpoint) {
        return endpoint.listener().equalsIgnoreCase(NodeEndpoint.CONTROLLER_ONLY);
    }

    /// The protocol has no fenced flag for controllers; one counts as fenced if it has not
    /// responded to the quorum's leader recently.
    private Node controller(QuorumInfo.Node member) {
        var endpoint = member.endpoints().getFirst();
        int id = member.nodeId();
        return new Node(id, endpoint.host(), endpoint.port(), null, hasLostContact(id));
    }

    boolean hasLostContact(int id) {
        return lastContactMs(quorum.leaderId()) - lastContactMs(id) > CONTACT_TIMEOUT_MS;
    }

    /// Whether the node has joined the quorum, but its first start has not completed.
    boolean isUnregisteredMember(int id) {
        return voter(id).or(() -> observer(id)).isPresent()
                && allNodes().stream().noneMatch(node -> node.id() == id);
    }

    private long lastContactMs(int id) {
        return voter(id)
                .or(() -> observer(id))
                .map(state -> state.lastFetchTimestamp().orElse(0))
                .orElse(0L);
    }

    boolean isBroker(int id) {
        return nodes.stream().anyMatch(node -> node.id() == id);
    }

    Node node(int id) {
        var all = allNodes();
        var ids = all.stream().map(Node::id).toList();
        if (!ids.contains(id)) {
            throw CliException.failure("There is no node %s; the nodes are %s.".formatted(id, ids));
        }
        return all.get(ids.indexOf(id));
    }

    Optional<QuorumInfo.ReplicaState> voter(int id) {
        return quorum.voters().stream().filter(voter -> voter.replicaId() == id).findFirst();
    }

    Optional<QuorumInfo.ReplicaState> observer(int id) {
        return quorum.observers().stream().filter(other -> other.replicaId() == id).findFirst();
    }

    String role(int id) {
        if (id == quorum.leaderId()) {
            return "leader";
        }
        return voter(id).isPresent() ? "voter" : observer(id).isPresent() ? "observer" : "none";
    }

    /// Returns the topics with a partition that is on all brokers, so that none can take over a
    /// replica. Internal topics are omitted.
    List<String> topicsOnAllBrokers() {
        return topics.stream()
                .filter(topic -> !topic.isInternal())
                .filter(topic ->
                        topic.partitions().stream()
                                .anyMatch(partition -> partition.replicas().size() >= nodes.size()))
                .map(TopicDescription::name)
                .sorted()
                .toList();
    }

    long replicaCount(int id) {
        return topics.stream()
                .flatMap(topic -> topic.partitions().stream())
                .filter(partition ->
                        partition.replicas().stream().anyMatch(replica -> replica.id() == id))
                .count();
    }

    /// Returns the partitions of a node that have no other replica in sync.
    List<String> partitionsOnlyInSyncOn(int id) {
        var names = new ArrayList<String>();
        for (var topic : topics) {
            for (var partition : topic.partitions()) {
                if (partition.replicas().stream().anyMatch(replica -> replica.id() == id)
                        && partition.isr().stream().allMatch(replica -> replica.id() == id)) {
                    names.add(topic.name() + "-" + partition.partition());
                }
            }
        }
        return names.stream().sorted().toList();
    }

    long leaderCount(int id) {
        return topics.stream()
                .flatMap(topic -> topic.partitions().stream())
                .filter(partition -> partition.leader() != null && partition.leader().id() == id)
                .count();
    }

    /// Returns the unfenced brokers other than `id`, which can receive its replicas.
    List<Node> liveBrokersExcept(int id) {
        return nodes.stream().filter(node -> node.id() != id && !node.isFenced()).toList();
    }

    /// Returns true if the node's advertised host is `host`, or is `host` followed by a domain.
    static boolean hasHost(Node node, String host) {
        return (node.host() + ".").startsWith(host + ".");
    }

    static boolean isUnderReplicated(TopicPartitionInfo partition) {
        return partition.isr().size() < partition.replicas().size();
    }
}

package io.moldau.broker.api;

import io.moldau.broker.api.NodeAddresses.Address;
import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.NodeImage;
import io.moldau.metadata.PartitionImage;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import org.apache.kafka.common.protocol.Errors;

/// The live nodes that one client can reach, with their addresses on the listener that the client
/// connected to.
public final class ReachableNodes {
    private final ClusterImage image;
    private final TreeMap<Integer, Node> nodes = new TreeMap<>();

    public record Node(NodeImage image, Address address) {}

    public ReachableNodes(ClusterImage image, NodeAddresses addresses, RequestContext context) {
        this.image = image;
        for (var node : image.nodes().values()) {
            if (!node.fenced()) {
                addresses
                        .of(node, context)
                        .ifPresent(address -> nodes.put(node.id(), new Node(node, address)));
            }
        }
    }

    /// Returns the nodes sorted by id.
    public Iterable<Node> inOrder() {
        return nodes.values();
    }

    /// Returns the quorum leader if the client can reach it, otherwise another node. Every node
    /// handles the requests that clients send to the controller.
    public int controllerId() {
        return nodes.containsKey(image.controllerId())
                ? image.controllerId()
                : nodes.isEmpty() ? ClusterImage.NO_CONTROLLER : nodes.firstKey();
    }

    public boolean isAlive(int nodeId) {
        var node = image.node(nodeId);
        return node != null && !node.fenced();
    }

    public Set<Integer> aliveIds() {
        var ids = new HashSet<>(image.nodes().keySet());
        ids.removeIf(id -> !isAlive(id));
        return ids;
    }

    /// Returns the live nodes that lack the client's listener.
    public Set<Integer> unreachableIds() {
        var ids = aliveIds();
        ids.removeAll(nodes.keySet());
        return ids;
    }

    /// Returns the partition's leader, or -1 if the client cannot reach it.
    public int leaderOf(PartitionImage partition) {
        return nodes.containsKey(partition.leader())
                ? partition.leader()
                : PartitionImage.NO_LEADER;
    }

    /// Returns the partition's error code, which is `NONE` if the client can reach the leader.
    public Errors leaderError(PartitionImage partition) {
        if (nodes.containsKey(partition.leader())) {
            return Errors.NONE;
        }
        return isAlive(partition.leader())
                ? Errors.LISTENER_NOT_FOUND
                : Errors.LEADER_NOT_AVAILABLE;
    }

    public List<Integer> offlineReplicas(PartitionImage partition) {
        return partition.replicas().stream().filter(id -> !isAlive(id)).toList();
    }
}

package io.moldau.metadata;

import io.moldau.env.HostPort;
import java.util.List;
import java.util.Set;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;

/// The registration and current state of a node.
///
/// @param nodeEpoch unique in the cluster: it increases with every registration of any node
/// @param directoryId the ID of the node's metadata directory
/// @param clusterAddress the address for connections from other nodes, or `null`
/// @param fenced true while the node must not lead a partition or be in an ISR
/// @param shuttingDown true during controlled shutdown: the node keeps leading partitions for which
///   it is the only in-sync replica, but gets no new leaderships or ISR memberships
/// @param observerOnly true if it must not be promoted to a voter of the metadata quorum: it is
///   broker-only, or an operator removed its vote
/// @param featureLevel the highest feature level that the node supports
/// @param impairments what the controller has found wrong with this incarnation; empty if it is
///   healthy
public record NodeImage(
        int id,
        Uuid incarnation,
        long nodeEpoch,
        Uuid directoryId,
        List<NodeEndpoint> endpoints,
        @Nullable HostPort clusterAddress,
        @Nullable String rack,
        boolean fenced,
        boolean shuttingDown,
        boolean observerOnly,
        int featureLevel,
        List<Impairment> impairments) {

    /// Returns true if the node may become a leader or join an ISR.
    public boolean eligible() {
        return !fenced && !shuttingDown;
    }

    /// Describes each impairment of a running node. Nearly full disks are omitted, because they are
    /// reported with their free space whether or not the controller has acted.
    public List<String> describeImpairments() {
        return describeExcept(Set.of(Impairment.Cause.DISK_LOW));
    }

    /// Describes the impairments for which the node is not ready. With a disk that only syncs
    /// slowly it serves its clients, and may do so for ever.
    public List<String> describeUnreadiness() {
        return describeExcept(Set.of(Impairment.Cause.DISK_LOW, Impairment.Cause.DISK_SLOW));
    }

    private List<String> describeExcept(Set<Impairment.Cause> omitted) {
        return impairments.stream()
                .filter(impairment -> !fenced && !omitted.contains(impairment.cause()))
                .map(impairment -> impairment.describe(id))
                .toList();
    }

    /// Returns false for a controller-only node, which must not be assigned replicas or listed to
    /// clients.
    public boolean isBroker() {
        return endpoint(NodeEndpoint.CONTROLLER_ONLY) == null;
    }

    public NodeImage withState(boolean newFenced, boolean newShuttingDown) {
        return withStatus(newFenced, newShuttingDown, observerOnly, impairments);
    }

    public NodeImage withObserverOnly(boolean newObserverOnly) {
        return withStatus(fenced, shuttingDown, newObserverOnly, impairments);
    }

    public NodeImage withDirectory(Uuid newDirectoryId, long newNodeEpoch) {
        return new NodeImage(
                id,
                incarnation,
                newNodeEpoch,
                newDirectoryId,
                endpoints,
                clusterAddress,
                rack,
                fenced,
                shuttingDown,
                observerOnly,
                featureLevel,
                impairments);
    }

    public NodeImage withImpairments(List<Impairment> newImpairments) {
        return withStatus(fenced, shuttingDown, observerOnly, List.copyOf(newImpairments));
    }

    private NodeImage withStatus(
            boolean isFenced,
            boolean isShuttingDown,
            boolean isObserverOnly,
            List<Impairment> newImpairments) {
        return new NodeImage(
                id,
                incarnation,
                nodeEpoch,
                directoryId,
                endpoints,
                clusterAddress,
                rack,
                isFenced,
                isShuttingDown,
                isObserverOnly,
                featureLevel,
                newImpairments);
    }

    public boolean isImpaired() {
        return !impairments.isEmpty();
    }

    public boolean hasImpairment(Impairment.Cause cause) {
        return impairments.stream().anyMatch(impairment -> impairment.cause() == cause);
    }

    /// Returns the endpoint of `listener`, or `null` if the node has no such listener.
    public @Nullable NodeEndpoint endpoint(String listener) {
        for (var endpoint : endpoints) {
            if (endpoint.listener().equals(listener)) {
                return endpoint;
            }
        }
        return null;
    }
}

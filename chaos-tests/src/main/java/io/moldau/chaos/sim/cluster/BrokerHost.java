package io.moldau.chaos.sim.cluster;

import io.moldau.broker.storage.AssignedReplicas;
import io.moldau.chaos.sim.disk.NodeDisk;
import io.moldau.chaos.sim.invariant.ReplicaView;
import io.moldau.chaos.sim.metadata.MetadataFollower;
import io.moldau.chaos.sim.network.SimPeer;
import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.CommittedOffsets;
import io.moldau.metadata.Outcome;
import java.util.function.Consumer;

/// The services that a [SimBroker] needs from its node.
interface BrokerHost extends SimPeer, MetadataFollower {
    NodeDisk disk();

    /// Returns the replicas that were assigned to this node. The set survives restarts, and is lost
    /// with the disk.
    AssignedReplicas assignedReplicas();

    /// Returns whether syncs are currently slow.
    boolean hasSlowDisk();

    /// Returns whether every sync is fast.
    boolean hasSteadyDisk();

    /// Returns how long the data disk will not respond.
    long diskHungForMs();

    /// Returns the node epoch, or a negative value until this incarnation has registered.
    long nodeEpoch();

    /// Returns the metadata image that the node has applied.
    ClusterImage image();

    /// Returns the committed offsets as of the node's applied index.
    CommittedOffsets offsets();

    /// Returns the checker's view of the replica with the given log index.
    ReplicaView replica(int partition);

    /// A read barrier: calls `reply` once this node has applied every command that has been
    /// acknowledged so far, or with null on a timeout.
    void catchUp(Consumer<Outcome> reply);
}

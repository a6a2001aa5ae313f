package io.moldau.chaos.sim.cluster;

import io.moldau.broker.storage.AssignedReplicas;
import io.moldau.chaos.sim.disk.NodeDisk;
import io.moldau.chaos.sim.invariant.ReplicaView;
import io.moldau.chaos.sim.network.SimPeer;
import io.moldau.metadata.ClusterImage;

/// The services that a [SimBroker] needs from its node.
interface BrokerHost extends SimPeer, BackupHost {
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

    /// Returns the simulation time until which a pause, or a slow or hung data disk, may have
    /// delayed this incarnation's responses.
    long delayedUntilMs();

    /// Returns the node epoch, or a negative value until this incarnation has registered.
    long nodeEpoch();

    /// Returns the checker's view of the replica with the given log index.
    ReplicaView replica(int partition);

    /// Returns true if the node has not reported a possible loss of records yet.
    boolean mayLackRecords();

    /// Returns the last image of the previous process; empty if the node has lost its disk.
    ClusterImage formerImage();
}

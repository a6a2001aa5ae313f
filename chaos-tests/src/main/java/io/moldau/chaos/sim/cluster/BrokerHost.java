package io.moldau.chaos.sim.cluster;

import io.moldau.broker.storage.AssignedReplicas;
import io.moldau.chaos.sim.disk.NodeDisk;
import io.moldau.chaos.sim.judge.ReplicaView;
import io.moldau.chaos.sim.metadata.Member;
import io.moldau.chaos.sim.network.Peer;
import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.CommittedOffsets;
import io.moldau.metadata.Outcome;
import java.util.function.Consumer;

/// What a broker needs of the node that runs it.
interface BrokerHost extends Peer, Member {
    NodeDisk disk();

    /// Kept across restarts, and lost with the disk.
    AssignedReplicas assignedReplicas();

    /// Whether syncs take long at the moment.
    boolean hasSlowDisk();

    /// Negative until this life is registered.
    long nodeEpoch();

    /// The metadata that the node has applied.
    ClusterImage image();

    /// Committed offsets, of all that it has applied.
    CommittedOffsets offsets();

    /// What the judge sees of the node's n-th log.
    ReplicaView replica(int partition);

    /// Runs `reply` once this node has applied all that anybody was answered so far; it is given
    /// `null` if that takes too long.
    void catchUp(Consumer<Outcome> reply);
}

package io.moldau.chaos.sim.controller;

import io.moldau.chaos.sim.metadata.MetadataFollower;
import io.moldau.metadata.balancer.NodeLoad;
import io.moldau.quorum.controller.ProgressReport;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;

/// The view of a node that the controller and the node's session need.
public interface ControlledNode extends MetadataFollower {
    /// Returns whether the node is a quorum member. After a disk loss, it is not a member until it
    /// has registered its new directory ID.
    boolean isQuorumMember();

    Uuid incarnationId();

    /// Returns the node epoch, or a negative value until this incarnation has registered.
    long nodeEpoch();

    boolean isShuttingDown();

    /// Returns the report for the next heartbeat.
    ProgressReport progress();

    /// Returns the node's report to the balancer, or null if its broker is not running.
    @Nullable NodeLoad load();

    /// Called when the controlled shutdown has moved all leaderships, so that the node can stop.
    void onControlledShutdownComplete();

    /// Registers the node. This is repeated if the controller does not recognize the incarnation.
    void register(long expectedIncarnation);
}

package io.moldau.broker.balancer;

import io.moldau.metadata.balancer.BalancerStatus;

/// The state of the balancer, and the moves that have completed since this node became the
/// controller.
public record BalancerStats(BalancerStatus status, long completedMoves, long movedBytes) {}

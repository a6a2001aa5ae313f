/// Decides the balancer's commands, and serializes them, its state and its reports.
///
/// `BalancerCommand` and `BalancerImage` are in `metadata`, because they refer to its partitions.
@NullMarked
package io.moldau.metadata.balancer.command;

import org.jspecify.annotations.NullMarked;

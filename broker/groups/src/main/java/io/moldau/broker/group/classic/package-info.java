/// Classic groups, in which all members join a generation and the leader computes the assignment.
///
/// [ClassicGroup] is a pure state machine that takes events and the time and returns effects.
/// [ClassicGroupEntry] performs the effects on the coordinator shard's serial executor.
///
/// See KIP-62 (rebalance timeout), KIP-134 (initial rebalance delay), KIP-345 and KIP-814 (static
/// members), KIP-394 (member id required), KIP-559 (protocol validation) and KIP-800 (reasons).
@NullMarked
package io.moldau.broker.group.classic;

import org.jspecify.annotations.NullMarked;

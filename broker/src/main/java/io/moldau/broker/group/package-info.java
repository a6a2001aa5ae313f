/// The group coordinator: membership, partition assignment and committed offsets of classic groups
/// and consumer groups (KIP-848).
///
/// [ClassicGroup] implements the classic protocol as a pure state machine that takes events and the
/// time and returns effects. The consumer protocol is in `broker.group.consumer`.
/// [GroupCoordinator] runs the groups of both types, schedules their timers, saves their state
/// through the metadata quorum, and expires committed offsets.
///
/// See KIP-62 (rebalance timeout), KIP-134 (initial rebalance delay), KIP-345 and KIP-814 (static
/// members), KIP-394 (member id required), KIP-559 (protocol validation) and KIP-800 (reasons).
@NullMarked
package io.moldau.broker.group;

import org.jspecify.annotations.NullMarked;

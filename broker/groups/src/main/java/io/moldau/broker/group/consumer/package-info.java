/// Consumer groups (KIP-848), in which the coordinator computes the assignment and each member
/// reconciles through its heartbeats.
///
/// [ConsumerGroup] is a pure state machine that does no I/O and never blocks. [ConsumerGroupEntry]
/// saves its changes and holds the responses until then. This package also converts groups from and
/// to `broker.group.classic`, and serves classic protocol members during an online migration.
@NullMarked
package io.moldau.broker.group.consumer;

import org.jspecify.annotations.NullMarked;

/// Consumer groups (KIP-848), in which the coordinator computes the assignment.
///
/// [ConsumerGroup] is a pure state machine: it takes a heartbeat and the time, and produces the
/// response and the changes to save. The package also contains the server-side assignors. It does
/// no I/O and never blocks; `broker.group` runs the groups.
///
/// See KIP-848 (the protocol), KIP-1082 (member ids) and KIP-345 (static members).
@NullMarked
package io.moldau.broker.group.consumer;

import org.jspecify.annotations.NullMarked;

/// Leader and follower replication of one partition: high watermark, ISR changes, divergence and
/// truncation.
///
/// The classes are pure state machines that take events and return effects. They use the log's
/// types and the metadata image, but never block, sleep or send. They take the time as an argument,
/// so the simulator can replay a failover from a seed. The partition's shard thread and the
/// simulator call them.
///
/// See KIP-101 and KIP-279 (leader epochs), KIP-320 (fencing), KIP-903 (node epochs) and KIP-966
/// (eligible leader replicas).
@NullMarked
package io.moldau.broker.replication;

import org.jspecify.annotations.NullMarked;

/// The streams between nodes that carry records from leaders to followers: frames, flow control,
/// the two ends of a stream, and the transport.
///
/// Each shard of a follower has its own stream to each leader node. The package sees partitions
/// only through [LeaderPartition] and [FollowerPartition], and the network only through
/// [ReplicationTransport].
///
/// Records are neither parsed nor re-encoded. The sender reads a file range into the send buffer,
/// and the receiver passes slices of the receive buffer to the log.
@NullMarked
package io.moldau.broker.replication.stream;

import org.jspecify.annotations.NullMarked;

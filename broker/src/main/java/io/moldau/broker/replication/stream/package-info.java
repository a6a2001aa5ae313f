/// The streams between nodes that carry records from leaders to followers.
///
/// The package contains the frames and their wire format, the follower's connection to a leader's
/// node, the leader's sender to a follower's node, and flow control. It uses gRPC through `peer`,
/// the protobuf schema and shards, and sees partitions only through [LeaderPartition] and
/// [FollowerPartition]. `broker.replica` calls it on the partition's shard thread.
///
/// Records are neither parsed nor re-encoded. The sender reads a file range into the frame, and the
/// receiver passes slices of the socket's buffers to the log.
@NullMarked
package io.moldau.broker.replication.stream;

import org.jspecify.annotations.NullMarked;

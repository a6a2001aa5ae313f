/// The lifecycle of one replica on one node: leading, following, leaving the ISR after a failure,
/// and rejoining it.
///
/// The package contains the roles that the metadata assigns and the transitions between them, the
/// opening and flushing of the log, the handling of failed disks, full disks and corruption, and
/// the high watermark.
///
/// It uses the log, the replication state machines and streams, and shards. Everything else is
/// behind four types: [LogProvider] for log storage, [ReplicationPeers] for the other nodes and
/// metadata commands, [PartitionView] for the metadata, and [ReplicaListener] for delayed client
/// requests. `broker.partition` calls it on the partition's shard thread.
@NullMarked
package io.moldau.broker.replica;

import org.jspecify.annotations.NullMarked;

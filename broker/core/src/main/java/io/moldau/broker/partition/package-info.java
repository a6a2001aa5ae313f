/// Client operations on the partitions that have a replica on this node. Each operation runs on the
/// partition's shard thread.
///
/// The package contains append, fetch and record deletion, delayed acks and fetches, the partition
/// registry that tracks the metadata image, and the startup of replication. A produce or fetch for
/// several partitions is split by shard here, and the results are merged.
///
/// It uses the replica (`broker.replica`) and its log, `broker.storage`, the replication streams,
/// the metadata image and shards, but no socket and no request class. `broker.api` calls it from
/// any thread.
@NullMarked
package io.moldau.broker.partition;

import org.jspecify.annotations.NullMarked;

/// Client operations on the partitions that have a replica on this node. Each operation runs on the
/// partition's shard thread.
///
/// The package contains the partition registry that tracks the metadata image, record deletion,
/// retention, and the startup of replication. A produce for several partitions is split by shard
/// here. A partition appends with the classes of `append`, and those of `fetch` read from it.
///
/// It uses the replica (`broker.replica`) and its log, `broker.storage`, the replication streams,
/// the metadata image and shards, but no socket and no request class. `broker.api` calls it from
/// any thread.
@NullMarked
package io.moldau.broker.partition;

import org.jspecify.annotations.NullMarked;

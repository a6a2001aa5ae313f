/// Placement and background maintenance of all logs of a node.
///
/// Covers the assignment of partitions to data directories, the deletion of partition directories
/// or their conversion to strays, recovery after an unclean shutdown, flush threads, retention,
/// compaction, scrubbing, checkpoints and the deletion of old files.
///
/// This package sees a partition only as a [ManagedLog]. Partitions call it for their own logs, and
/// `broker.app` starts its background tasks.
@NullMarked
package io.moldau.broker.storage;

import org.jspecify.annotations.NullMarked;

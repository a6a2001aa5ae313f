/// A node's logs together: where they lie, and what is done for all of them.
///
/// What lives here: which data directory holds which partition, which partition directories are
/// deleted or set aside, recovery after an unclean stop, flush threads, retention, compaction, the
/// scrub, checkpoints and the removal of old files. What it may touch: the log, the disks, the
/// metadata image and the shards; a partition only as a [ManagedLog]. Who calls it: the partitions,
/// for their own log; `broker.app`, which starts what runs by itself.
@NullMarked
package io.moldau.broker.storage;

import org.jspecify.annotations.NullMarked;

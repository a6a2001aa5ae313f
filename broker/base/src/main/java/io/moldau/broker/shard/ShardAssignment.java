package io.moldau.broker.shard;

import org.apache.kafka.common.TopicPartition;

/// Chooses the shard of a partition or of a key.
///
/// The result depends only on the arguments. A partition therefore has the same index on all nodes
/// with the same number of shards, which saves replication a thread switch. Nothing relies on that
/// for correctness, and no index is stored, so the functions may change between releases.
final class ShardAssignment {
    /// 2^32 divided by the golden ratio. Its multiples are spread evenly over the range of `int`.
    private static final int GOLDEN_RATIO = 0x9e3779b9;

    /// The blocks start again from a random shard this often. A step that never changes would match
    /// some n, and leave shards unused however many partitions there are.
    private static final int BLOCKS_PER_ORIGIN = 8;

    private ShardAssignment() {}

    /// Divides a topic into blocks of `count` consecutive partitions, and gives each shard one
    /// partition of each block. Each block starts at another shard, because a node or a directory
    /// often has only every n-th partition, and n may have a common factor with `count`.
    static int ofPartition(TopicPartition name, int count) {
        int block = name.partition() / count;
        int origin = mix(name.topic().hashCode() + block / BLOCKS_PER_ORIGIN);
        int first = scale(origin + block * GOLDEN_RATIO, count);
        return Math.floorMod(first + name.partition() % count, count);
    }

    static int ofHash(int hash, int count) {
        return scale(mix(hash), count);
    }

    /// The finalizer of MurmurHash3. Without it, similar names would share few shards:
    /// [String#hashCode()] modulo 31 depends mostly on the last character.
    private static int mix(int hash) {
        int mixed = (hash ^ (hash >>> 16)) * 0x85ebca6b;
        mixed = (mixed ^ (mixed >>> 13)) * 0xc2b2ae35;
        return mixed ^ (mixed >>> 16);
    }

    /// Maps the unsigned range of `int` to the range from 0 to `count` (exclusive).
    private static int scale(int value, int count) {
        return (int) ((Integer.toUnsignedLong(value) * count) >>> Integer.SIZE);
    }
}

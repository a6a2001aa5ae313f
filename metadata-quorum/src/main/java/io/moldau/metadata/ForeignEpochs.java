package io.moldau.metadata;

/// Derives from a partition's epochs which batches of its log are *foreign*: they were written to
/// another topic and copied. Their producer IDs and sequence numbers say nothing about what a
/// producer has written to this partition, so they must not enter its producer state.
///
/// Epochs are divided into ranges of [#RANGE]. A partition whose records were copied begins with a
/// leader epoch in a later range than those of the records. A recovery also moves to the next
/// range, but with both epochs, whereas ordinary changes raise the partition epoch at least as much
/// as the leader epoch. So the number of ranges by which the leader epoch is ahead identifies the
/// foreign ones, on every node and at every feature level.
///
/// See decision 0040.
public final class ForeignEpochs {
    /// Stored logs and metadata depend on this value.
    public static final int RANGE = 100_000;

    private ForeignEpochs() {}

    /// Returns the leader epoch below which batches are foreign, or 0 if none are.
    public static int end(PartitionImage partition) {
        return end(partition.leaderEpoch(), partition.partitionEpoch());
    }

    /// See [#end(PartitionImage)].
    public static int end(int leaderEpoch, int partitionEpoch) {
        return Math.max(0, leaderEpoch / RANGE - partitionEpoch / RANGE) * RANGE;
    }

    /// Returns the partition in a new leader epoch, in which all batches so far are foreign.
    public static PartitionImage withAllForeign(PartitionImage partition) {
        int partitionEpoch = partition.partitionEpoch() + 1;
        int range = partition.leaderEpoch() / RANGE + 1 + partitionEpoch / RANGE;
        return partition.withEpochs(Math.multiplyExact(range, RANGE), partitionEpoch);
    }

    /// Returns the leader epoch, at least `leaderEpoch`, with which the same batches are foreign in
    /// the next partition epoch. If that begins a range, so must the leader epoch.
    public static int leaderEpochContinuing(PartitionImage previous, int leaderEpoch) {
        int end = end(previous);
        return end == 0
                ? leaderEpoch
                : Math.max(leaderEpoch, (previous.partitionEpoch() + 1) / RANGE * RANGE + end);
    }

    /// Returns the partition epoch with which a partition in `leaderEpoch` continues `previous`, so
    /// that the same batches are foreign.
    public static int partitionEpochContinuing(PartitionImage previous, int leaderEpoch) {
        return leaderEpoch / RANGE * RANGE - end(previous);
    }
}

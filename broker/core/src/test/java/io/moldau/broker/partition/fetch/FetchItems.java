package io.moldau.broker.partition.fetch;

/// The steps of a [FetchJob], for tests that read a single item.
public final class FetchItems {
    private FetchItems() {}

    /// Must run on the partition's shard.
    public static void read(FetchItem item) {
        PartitionReader.read(item);
    }

    public static int sizeBytes(FetchItem item) {
        return item.sizeBytes();
    }

    public static void release(FetchItem item) {
        item.releaseSlice();
    }
}

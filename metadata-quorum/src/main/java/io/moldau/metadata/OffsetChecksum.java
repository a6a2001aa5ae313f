package io.moldau.metadata;

/// A 64-bit hash of stored offsets, computed without an allocation per offset.
final class OffsetChecksum implements OffsetPage.RowVisitor {
    private static final long GOLDEN_RATIO = 0x9e3779b97f4a7c15L;

    private long hash;

    void add(PartitionOffsets topic) {
        mix(topic.topicId().getMostSignificantBits());
        mix(topic.topicId().getLeastSignificantBits());
        topic.forEachRow(this);
    }

    @Override
    public void visit(int partition, OffsetPage page, int row) {
        mix(partition);
        mix(page.offset(row));
        mix(page.leaderEpoch(row));
        mix(page.metadata(row).hashCode());
        mix(page.commitTimestampMs(row));
        mix(page.expireTimestampMs(row));
    }

    private void mix(long field) {
        hash = (hash + field + 1) * GOLDEN_RATIO;
        hash ^= hash >>> 32;
    }

    long value() {
        return hash;
    }
}

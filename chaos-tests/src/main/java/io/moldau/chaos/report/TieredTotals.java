package io.moldau.chaos.report;

/// What a tiered run had in its S3 server when the final read began.
///
/// @param server the name of the S3 server
/// @param objects the segment objects in the bucket
/// @param bytes their size
/// @param remoteOffsets the offsets of the workload's partitions that their leaders no longer had
/// @param offsets all offsets of those partitions
public record TieredTotals(
        String server, long objects, long bytes, long remoteOffsets, long offsets) {
    @Override
    public String toString() {
        return "%s of %s offsets were only in %s at the final read; %s objects, %s bytes"
                .formatted(remoteOffsets, offsets, server, objects, bytes);
    }
}

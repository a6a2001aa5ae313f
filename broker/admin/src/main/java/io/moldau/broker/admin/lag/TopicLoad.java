package io.moldau.broker.admin.lag;

import java.util.Objects;
import org.jspecify.annotations.NullMarked;

/// The records of a topic, to compare one partition with the others.
///
/// @param records those in the logs
@NullMarked
record TopicLoad(int partitions, double writtenPerSecond, long records) {
    static TopicLoad of(PartitionFacts partition, int partitions) {
        var log = partition.log();
        return new TopicLoad(
                partitions,
                Objects.requireNonNullElse(partition.writtenPerSecond(), 0.0),
                log == null ? 0 : log.end() - log.start());
    }

    TopicLoad plus(TopicLoad other) {
        return new TopicLoad(
                partitions, writtenPerSecond + other.writtenPerSecond, records + other.records);
    }

    /// Returns the partition's fraction of the recent writes, or of all records if there are none.
    double fraction(PartitionFacts partition) {
        var own = of(partition, partitions);
        return writtenPerSecond > 0
                ? own.writtenPerSecond / writtenPerSecond
                : (double) own.records / Math.max(1, records);
    }

    /// Returns the partition's records as a multiple of the average of the others; 0 without
    /// others.
    double skew(PartitionFacts partition) {
        return partitions < 2
                ? 0
                : fraction(partition) * (partitions - 1) / (1 - fraction(partition));
    }
}

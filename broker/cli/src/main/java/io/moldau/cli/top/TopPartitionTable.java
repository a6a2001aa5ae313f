package io.moldau.cli.top;

import java.util.Arrays;
import java.util.List;

/// Builds a table of partitions.
final class TopPartitionTable {
    private static final List<TopColumn> COLUMNS =
            List.of(
                    new TopColumn("partition", "PARTITION", ColumnUnit.TEXT),
                    new TopColumn("leader", "LEADER", ColumnUnit.COUNT),
                    new TopColumn("inSync", "IN SYNC", ColumnUnit.COUNT),
                    new TopColumn("replicas", "REPLICAS", ColumnUnit.COUNT),
                    new TopColumn("recordsPerSecond", "RECORDS", ColumnUnit.PER_SECOND),
                    new TopColumn("sizeBytes", "SIZE", ColumnUnit.BYTES));
    private static final int RECORDS_INDEX = 4;

    private TopPartitionTable() {}

    static TopTable of(String title, List<TopPartition> partitions) {
        return new TopTable(
                title,
                COLUMNS,
                RECORDS_INDEX,
                partitions.stream()
                        .map(p ->
                                Arrays.asList(
                                        (Object) p.name(),
                                        p.leader(),
                                        p.inSync(),
                                        p.replicas(),
                                        MetricRounding.toTenths(p.recordsPerSecond()),
                                        MetricRounding.toInteger(p.sizeBytes())))
                        .toList());
    }
}

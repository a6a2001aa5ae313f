package io.moldau.cli.top;

import java.util.Arrays;
import java.util.List;

/// Builds a table of partitions.
final class PartitionSheet {
    private static final List<Column> COLUMNS =
            List.of(
                    new Column("partition", "PARTITION", Unit.TEXT),
                    new Column("leader", "LEADER", Unit.COUNT),
                    new Column("inSync", "IN SYNC", Unit.COUNT),
                    new Column("replicas", "REPLICAS", Unit.COUNT),
                    new Column("recordsPerSecond", "RECORDS", Unit.PER_SECOND),
                    new Column("sizeBytes", "SIZE", Unit.BYTES));
    private static final int RECORDS = 4;

    private PartitionSheet() {}

    static Sheet of(String title, List<Partition> partitions) {
        return new Sheet(
                title,
                COLUMNS,
                RECORDS,
                partitions.stream()
                        .map(p ->
                                Arrays.asList(
                                        (Object) p.name(),
                                        p.leader(),
                                        p.inSync(),
                                        p.replicas(),
                                        Figures.tenths(p.recordsPerSecond()),
                                        Figures.whole(p.sizeBytes())))
                        .toList());
    }
}

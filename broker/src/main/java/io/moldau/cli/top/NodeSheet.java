package io.moldau.cli.top;

import java.util.Arrays;
import java.util.List;
import java.util.OptionalDouble;
import java.util.function.ToDoubleFunction;
import org.jspecify.annotations.Nullable;

/// Builds the table of nodes, including those that do not respond.
final class NodeSheet {
    private static final List<Column> COLUMNS =
            List.of(
                    new Column("node", "NODE", Unit.COUNT),
                    new Column("address", "ADDRESS", Unit.TEXT),
                    new Column("state", "STATE", Unit.TEXT),
                    new Column("requestsPerSecond", "REQUESTS", Unit.PER_SECOND),
                    new Column("receivedBytesPerSecond", "IN", Unit.BYTES_PER_SECOND),
                    new Column("sentBytesPerSecond", "OUT", Unit.BYTES_PER_SECOND),
                    new Column("cpuPercent", "CPU", Unit.PERCENT),
                    new Column("connections", "CONNECTIONS", Unit.COUNT),
                    new Column("leaders", "LEADS", Unit.COUNT),
                    new Column("partitions", "REPLICAS", Unit.COUNT),
                    new Column("diskFreeBytes", "DISK FREE", Unit.BYTES));
    private static final double PERCENT = 100;

    private final Growth growth;

    private NodeSheet(Growth growth) {
        this.growth = growth;
    }

    static Sheet of(Growth growth) {
        var rows = growth.later().nodes().stream().map(new NodeSheet(growth)::row).toList();
        return new Sheet("Nodes", COLUMNS, 0, rows);
    }

    private List<@Nullable Object> row(NodeReading node) {
        var page = node.page();
        if (page == null) {
            return Arrays.asList(
                    node.id(),
                    node.address(),
                    node.alive() ? "silent" : "away",
                    null,
                    null,
                    null,
                    null,
                    null,
                    null,
                    null,
                    null);
        }
        return Arrays.asList(
                node.id(),
                node.address(),
                state(page),
                perSecond(node, p -> p.sum(Metrics.REQUESTS)),
                perSecond(node, p -> p.value(Metrics.BYTES_IN)),
                perSecond(node, p -> p.value(Metrics.BYTES_OUT)),
                perSecond(node, p -> PERCENT * p.value(Metrics.CPU_SECONDS)),
                whole(page.sum(Metrics.CONNECTIONS)),
                whole(page.sum(Metrics.LEADERS)),
                whole(page.sum(Metrics.PARTITIONS)),
                diskFree(page));
    }

    private static String state(MetricsPage page) {
        return page.sum(Metrics.CONTROLLERS) > 0 ? "controller" : "serves";
    }

    private @Nullable Object perSecond(NodeReading node, ToDoubleFunction<MetricsPage> counter) {
        var grown = growth.ofNode(node.id(), counter);
        return grown.isPresent() ? whole(grown.getAsDouble()) : null;
    }

    /// Returns the free space of the disk that has the least.
    private static @Nullable Object diskFree(MetricsPage page) {
        OptionalDouble least =
                page.all(Metrics.DISK_FREE).values().stream().mapToDouble(v -> v).min();
        return least.isPresent() ? whole(least.getAsDouble()) : null;
    }

    private static @Nullable Object whole(double value) {
        return Figures.whole(value);
    }
}

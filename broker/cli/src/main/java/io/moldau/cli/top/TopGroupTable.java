package io.moldau.cli.top;

import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Builds the table of groups, and the table of the partitions that one group consumes.
final class TopGroupTable {
    private static final TopColumn LAG_COLUMN = new TopColumn("lag", "LAG", ColumnUnit.COUNT);
    private static final TopColumn AGE_COLUMN =
            new TopColumn("lagSeconds", "OLDEST", ColumnUnit.SECONDS);
    private static final TopColumn RATE_COLUMN =
            new TopColumn("recordsPerSecond", "READS", ColumnUnit.PER_SECOND);
    private static final List<TopColumn> COLUMNS =
            List.of(
                    new TopColumn("group", "GROUP", ColumnUnit.TEXT),
                    RATE_COLUMN,
                    LAG_COLUMN,
                    AGE_COLUMN,
                    new TopColumn("members", "MEMBERS", ColumnUnit.COUNT));
    private static final List<TopColumn> DETAIL_COLUMNS =
            List.of(
                    new TopColumn("partition", "PARTITION", ColumnUnit.TEXT),
                    RATE_COLUMN,
                    LAG_COLUMN,
                    AGE_COLUMN);
    private static final int LAG_INDEX = 2;

    private TopGroupTable() {}

    static TopTable of(ClusterScrape scrape, List<TopPartitionLag> lags) {
        var byGroup = lags.stream().collect(Collectors.groupingBy(TopPartitionLag::group));
        var members = new HashMap<String, Double>();
        scrape.series(TopMetricNames.MEMBERS)
                .forEach((labels, count) -> members.put(labels.get("consumergroup"), count));
        var names = new TreeSet<>(byGroup.keySet());
        names.addAll(members.keySet());
        return new TopTable(
                "Groups",
                COLUMNS,
                LAG_INDEX,
                names.stream()
                        .map(name -> row(name, byGroup.getOrDefault(name, List.of()), members))
                        .toList());
    }

    private static List<@Nullable Object> row(
            String name, List<TopPartitionLag> lags, Map<String, Double> members) {
        return Arrays.asList(
                name,
                MetricRounding.toTenths(
                        lags.stream()
                                .mapToDouble(lag -> lag.perSecond() == null ? 0 : lag.perSecond())
                                .sum()),
                MetricRounding.toInteger(lags.stream().mapToDouble(TopPartitionLag::records).sum()),
                MetricRounding.toTenths(
                        lags.stream().mapToDouble(TopPartitionLag::seconds).max().orElse(0)),
                MetricRounding.toInteger(members.getOrDefault(name, 0.0)));
    }

    static TopTable details(String title, List<TopPartitionLag> lags) {
        return new TopTable(
                title,
                DETAIL_COLUMNS,
                LAG_INDEX,
                lags.stream()
                        .map(lag ->
                                Arrays.asList(
                                        (Object) lag.name(),
                                        MetricRounding.toTenths(lag.perSecond()),
                                        MetricRounding.toInteger(lag.records()),
                                        MetricRounding.toTenths(lag.seconds())))
                        .toList());
    }
}

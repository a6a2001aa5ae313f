package io.moldau.cli.top;

import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Builds the table of groups, and the table of the partitions that one group consumes.
final class GroupSheet {
    private static final Column BEHIND = new Column("lag", "LAG", Unit.COUNT);
    private static final Column AGE = new Column("lagSeconds", "OLDEST", Unit.SECONDS);
    private static final Column READ = new Column("recordsPerSecond", "READS", Unit.PER_SECOND);
    private static final List<Column> COLUMNS =
            List.of(
                    new Column("group", "GROUP", Unit.TEXT),
                    READ,
                    BEHIND,
                    AGE,
                    new Column("members", "MEMBERS", Unit.COUNT));
    private static final List<Column> CLOSER =
            List.of(new Column("partition", "PARTITION", Unit.TEXT), READ, BEHIND, AGE);
    private static final int LAG = 2;

    private GroupSheet() {}

    static Sheet of(Reading reading, List<Lag> lags) {
        var byGroup = lags.stream().collect(Collectors.groupingBy(Lag::group));
        var members = new HashMap<String, Double>();
        reading.all(Metrics.MEMBERS)
                .forEach((labels, count) -> members.put(labels.get("consumergroup"), count));
        var names = new TreeSet<>(byGroup.keySet());
        names.addAll(members.keySet());
        return new Sheet(
                "Groups",
                COLUMNS,
                LAG,
                names.stream()
                        .map(name -> row(name, byGroup.getOrDefault(name, List.of()), members))
                        .toList());
    }

    private static List<@Nullable Object> row(
            String name, List<Lag> lags, Map<String, Double> members) {
        return Arrays.asList(
                name,
                Figures.tenths(
                        lags.stream()
                                .mapToDouble(lag -> lag.perSecond() == null ? 0 : lag.perSecond())
                                .sum()),
                Figures.whole(lags.stream().mapToDouble(Lag::records).sum()),
                Figures.tenths(lags.stream().mapToDouble(Lag::seconds).max().orElse(0)),
                Figures.whole(members.getOrDefault(name, 0.0)));
    }

    static Sheet closer(String title, List<Lag> lags) {
        return new Sheet(
                title,
                CLOSER,
                LAG,
                lags.stream()
                        .map(lag ->
                                Arrays.asList(
                                        (Object) lag.name(),
                                        Figures.tenths(lag.perSecond()),
                                        Figures.whole(lag.records()),
                                        Figures.tenths(lag.seconds())))
                        .toList());
    }
}

package io.moldau.cli.top;

import java.time.LocalTime;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// The tables and problems that are derived from two consecutive scrapes.
public final class Snapshot {
    private final Growth growth;
    private final List<String> problems;
    private final Map<Section, Sheet> sheets = new EnumMap<>(Section.class);
    private final List<Partition> partitions;
    private final List<Lag> lags;

    private Snapshot(Growth growth, String silence) {
        this.growth = growth;
        partitions = Partition.all(growth);
        lags = Lag.all(growth);
        problems =
                silence.isEmpty()
                        ? Problems.of(growth.later(), lags)
                        : List.of("The data is stale: " + silence);
        sheets.put(Section.NODES, NodeSheet.of(growth));
        sheets.put(Section.REQUESTS, RequestSheet.of(growth));
        sheets.put(Section.TOPICS, TopicSheet.of(growth, partitions));
        sheets.put(Section.GROUPS, GroupSheet.of(growth.later(), lags));
    }

    /// Computes the rates from the `earlier` scrape to the `later` one.
    public static Snapshot between(Reading earlier, Reading later) {
        return new Snapshot(new Growth(earlier, later), "");
    }

    /// Returns the same data, marked as stale because the latest scrape failed.
    public Snapshot outdated(String why) {
        return new Snapshot(growth, why);
    }

    LocalTime time() {
        return growth.later().time();
    }

    List<String> problems() {
        return problems;
    }

    Sheet sheet(Section section) {
        return sheets.get(section);
    }

    /// Returns the partitions that belong to one row of a section.
    Sheet closer(Section section, Object name) {
        return switch (section) {
            case NODES ->
                    PartitionSheet.of(
                            "Partitions led by node %s".formatted(name),
                            partitions.stream().filter(p -> name.equals(p.leader())).toList());
            case TOPICS ->
                    PartitionSheet.of(
                            "Partitions of " + name,
                            partitions.stream().filter(p -> name.equals(p.topic())).toList());
            case GROUPS ->
                    GroupSheet.closer(
                            "Partitions consumed by group %s".formatted(name),
                            lags.stream().filter(lag -> name.equals(lag.group())).toList());
            case REQUESTS -> sheet(section);
        };
    }

    /// Returns the snapshot for JSON output.
    public Map<String, Object> asObject() {
        var object = new LinkedHashMap<String, Object>();
        object.put("problems", problems);
        sheets.forEach((section, sheet) ->
                object.put(section.field(), sheet.sorted(sheet.order(), false).asObjects()));
        return object;
    }
}

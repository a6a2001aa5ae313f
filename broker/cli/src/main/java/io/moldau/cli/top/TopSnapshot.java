package io.moldau.cli.top;

import io.moldau.broker.admin.model.ClusterModel.Problem;
import io.moldau.cli.text.Table;
import java.time.LocalTime;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;

/// The tables and problems that are derived from two consecutive scrapes.
public final class TopSnapshot {
    /// The data is stale once the next scrape is this late.
    private static final long OVERDUE_MS = 4_000;

    private final ScrapeRates rates;
    private final boolean isStale;
    private final List<String> problems;
    private final Map<TopSection, TopTable> tables = new EnumMap<>(TopSection.class);
    private final List<TopPartition> partitions;
    private final List<TopPartitionLag> lags;

    private TopSnapshot(ScrapeRates rates, String staleReason) {
        this.rates = rates;
        isStale = !staleReason.isEmpty();
        partitions = TopPartition.all(rates);
        lags = TopPartitionLag.all(rates);
        problems =
                staleReason.isEmpty()
                        ? messagesOf(rates.later())
                        : Stream.concat(
                                        Stream.of("The data is stale: " + staleReason),
                                        messagesOf(rates.later()).stream())
                                .toList();
        tables.put(TopSection.NODES, TopNodeTable.of(rates));
        tables.put(TopSection.REQUESTS, TopRequestTable.of(rates));
        tables.put(TopSection.TOPICS, TopTopicTable.of(rates, partitions));
        tables.put(TopSection.GROUPS, TopGroupTable.of(rates.later(), lags));
        tables.put(TopSection.CLIENTS, TopClientTable.of(rates.later().clients().items()));
    }

    /// Computes the rates from the `earlier` scrape to the `later` one.
    public static TopSnapshot between(ClusterScrape earlier, ClusterScrape later) {
        return new TopSnapshot(new ScrapeRates(earlier, later), "");
    }

    /// Returns the same data, marked as stale because the latest scrape failed.
    public TopSnapshot stale(String reason) {
        return new TopSnapshot(rates, reason);
    }

    /// Returns this snapshot, or marks it as stale if its successor is overdue, as it is while a
    /// scrape hangs and after the process or the machine was suspended.
    ///
    /// @param lateMs the time since the next scrape should have begun
    TopSnapshot staleIfOverdue(long lateMs) {
        return isStale || lateMs <= OVERDUE_MS ? this : stale("the refresh is overdue.");
    }

    LocalTime time() {
        return rates.later().time();
    }

    List<String> problems() {
        return problems;
    }

    /// Returns the cluster's problems, followed by the failures of the scrape.
    private static List<String> messagesOf(ClusterScrape scrape) {
        return Stream.concat(
                        scrape.problems().causes().stream().map(Problem::message),
                        scrape.nodes().stream().map(NodeScrape::error).filter(Objects::nonNull))
                .map(Table::printable)
                .toList();
    }

    /// Says which problems were not checked; may be empty.
    String omission() {
        return Table.printable(rates.later().problems().omission());
    }

    /// Says for each node whose clients are missing why they are.
    List<String> missingClients() {
        return rates.later().clients().errors().stream().map(Table::printable).toList();
    }

    TopTable table(TopSection section) {
        return tables.get(section);
    }

    /// Returns the partitions that belong to one row of a section.
    TopTable details(TopSection section, Object name) {
        return switch (section) {
            case NODES ->
                    TopPartition.table(
                            "Partitions led by node %s".formatted(name),
                            partitions.stream().filter(p -> name.equals(p.leader())).toList());
            case TOPICS ->
                    TopPartition.table(
                            "Partitions of " + name,
                            partitions.stream().filter(p -> name.equals(p.topic())).toList());
            case GROUPS ->
                    TopGroupTable.details(
                            "Partitions consumed by group %s".formatted(name),
                            lags.stream().filter(lag -> name.equals(lag.group())).toList());
            case REQUESTS, CLIENTS -> table(section);
        };
    }

    /// Returns the snapshot for JSON output.
    public Map<String, Object> asObject() {
        var object = new LinkedHashMap<String, Object>();
        object.put("problems", problems);
        tables.forEach((section, table) ->
                object.put(
                        section.jsonField(),
                        table.sorted(table.defaultSortColumn(), false).asObjects()));
        return object;
    }
}

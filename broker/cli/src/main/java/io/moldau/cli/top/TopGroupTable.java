package io.moldau.cli.top;

import static io.moldau.cli.top.ColumnUnit.COUNT;
import static io.moldau.cli.top.ColumnUnit.PER_SECOND;
import static io.moldau.cli.top.ColumnUnit.SECONDS;
import static io.moldau.cli.top.ColumnUnit.TEXT;

import java.util.HashMap;
import java.util.List;
import java.util.TreeSet;
import java.util.stream.Collectors;

/// Builds the table of groups, and the table of the partitions that one group consumes.
final class TopGroupTable {
    private record Group(String name, List<TopPartitionLag> lags) {
        double perSecond() {
            return lags.stream().mapToDouble(l -> l.perSecond() == null ? 0 : l.perSecond()).sum();
        }

        double records() {
            return lags.stream().mapToDouble(TopPartitionLag::records).sum();
        }

        double seconds() {
            return lags.stream().mapToDouble(TopPartitionLag::seconds).max().orElse(0);
        }
    }

    private TopGroupTable() {}

    static TopTable of(ClusterScrape scrape, List<TopPartitionLag> lags) {
        var byGroup = lags.stream().collect(Collectors.groupingBy(TopPartitionLag::group));
        var members = new HashMap<String, Double>();
        scrape.series(TopMetricNames.MEMBERS)
                .forEach((labels, count) -> members.put(labels.get("consumergroup"), count));
        var names = new TreeSet<>(byGroup.keySet());
        names.addAll(members.keySet());
        var groups =
                names.stream().map(name -> new Group(name, byGroup.getOrDefault(name, List.of())));
        // The node that is missing may lead any of a group's partitions, or coordinate it.
        boolean isPartial = scrape.lacksALiveNode();
        Double absentMembers = isPartial ? null : 0.0;
        return new TopTable.Builder<Group>()
                .column("group", "GROUP", TEXT, Group::name)
                .tenths(
                        "recordsPerSecond",
                        "READS",
                        PER_SECOND,
                        g -> isPartial ? null : g.perSecond())
                .integer("lag", "LAG", COUNT, g -> isPartial ? null : g.records())
                .sortsByDefault()
                .tenths("lagSeconds", "OLDEST", SECONDS, g -> isPartial ? null : g.seconds())
                .integer(
                        "members",
                        "MEMBERS",
                        COUNT,
                        g -> members.getOrDefault(g.name(), absentMembers))
                .build("Groups", groups.toList());
    }

    static TopTable details(String title, List<TopPartitionLag> lags) {
        return new TopTable.Builder<TopPartitionLag>()
                .column("partition", "PARTITION", TEXT, TopPartitionLag::name)
                .tenths("recordsPerSecond", "READS", PER_SECOND, TopPartitionLag::perSecond)
                .integer("lag", "LAG", COUNT, TopPartitionLag::records)
                .sortsByDefault()
                .tenths("lagSeconds", "OLDEST", SECONDS, TopPartitionLag::seconds)
                .build(title, lags);
    }
}

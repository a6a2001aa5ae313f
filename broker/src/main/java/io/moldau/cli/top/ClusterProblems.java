package io.moldau.cli.top;

import io.moldau.broker.admin.resource.ProblemThresholds;
import io.moldau.cli.text.Table;
import io.moldau.log.explain.UnitFormat;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/// Lists the cluster's current problems, the most severe first. The thresholds are those of `moldau
/// generate alerts`, but they apply immediately, without the alerts' `for` durations.
final class ClusterProblems {
    private static final double IDLE_MIN = 0.3;
    private static final double LIMIT_FRACTION = 0.8;
    private static final long MS_PER_SECOND = 1_000;
    private static final int NAMES_MAX = 3;

    private final List<String> messages = new ArrayList<>();
    private final ClusterScrape scrape;

    private ClusterProblems(ClusterScrape scrape) {
        this.scrape = scrape;
    }

    static List<String> of(ClusterScrape scrape, List<TopPartitionLag> lags) {
        var problems = new ClusterProblems(scrape);
        problems.checkCluster();
        scrape.nodes().forEach(problems::checkNode);
        problems.checkGroups(lags);
        return List.copyOf(problems.messages);
    }

    private void checkCluster() {
        checkPartitionCount(
                TopMetricNames.OFFLINE, "have no leader: they cannot be written or read");
        var underMinIsr =
                scrape.series(TopMetricNames.UNDER_MIN_ISR).entrySet().stream()
                        .filter(row -> row.getValue() > 0)
                        .map(row -> row.getKey().get("topic"))
                        .collect(Collectors.toCollection(TreeSet::new));
        if (!underMinIsr.isEmpty()) {
            messages.add("Topics under min ISR reject acks=all: " + abbreviate(underMinIsr));
        }
        if (scrape.nodes().stream().allMatch(node -> node.metrics() != null)
                && scrape.sum(TopMetricNames.CONTROLLERS) == 0) {
            messages.add("There is no active controller: the metadata cannot be changed");
        }
        checkPartitionCount(TopMetricNames.UNDER_REPLICATED, "have an out-of-sync replica");
    }

    private void checkPartitionCount(String metric, String description) {
        long partitions = Math.round(scrape.sum(metric));
        if (partitions > 0) {
            messages.add(
                    partitions == 1
                            ? "1 partition "
                                    + description
                                            .replaceFirst("^have", "has")
                                            .replace("they can", "it can")
                            : partitions + " partitions " + description);
        }
    }

    private void checkNode(NodeScrape node) {
        var name = "Node " + node.id();
        if (!node.alive()) {
            messages.add(name + " is fenced");
        } else if (node.error() != null) {
            messages.add(Table.printable(node.error()).replaceFirst("\\.$", ""));
        }
        if (node.metrics() != null) {
            checkImpairments(node.metrics());
            checkDisks(name, node.metrics());
            checkLimits(name, node.metrics());
        }
    }

    /// Only the controller reports impairments. Nearly full disks are listed with their free space.
    private void checkImpairments(ScrapedMetrics metrics) {
        metrics.series(TopMetricNames.IMPAIRED)
                .forEach((labels, value) -> {
                    var cause = labels.getOrDefault("cause", "");
                    if (value > 0 && !cause.equals("disk_low")) {
                        var text =
                                "Node %s is impaired: %s %s"
                                        .formatted(
                                                labels.get("node"),
                                                cause.replace('_', ' '),
                                                labels.getOrDefault("directory", ""));
                        messages.add(Table.printable(text.strip()));
                    }
                });
    }

    private void checkDisks(String name, ScrapedMetrics metrics) {
        if (metrics.sum(TopMetricNames.FAILED_DISKS) > 0) {
            messages.add(name + " has a failed data directory");
        }
        metrics.series(TopMetricNames.DISK_FREE)
                .forEach((directory, free) -> {
                    double min =
                            metrics.series(TopMetricNames.DISK_FREE_MIN)
                                    .getOrDefault(directory, 0.0);
                    boolean full =
                            metrics.series(TopMetricNames.DISK_FULL).getOrDefault(directory, 0.0)
                                    > 0;
                    if (full || free < ProblemThresholds.DISK_FREE_FACTOR * min) {
                        messages.add(
                                "%s has %s left on %s%s"
                                        .formatted(
                                                name,
                                                UnitFormat.size(free.longValue()),
                                                Table.printable(
                                                        directory.getOrDefault(
                                                                "directory", "a disk")),
                                                full ? ": produce requests are rejected" : ""));
                    }
                });
    }

    private void checkLimits(String name, ScrapedMetrics metrics) {
        if (metrics.value(TopMetricNames.IDLE) < IDLE_MIN) {
            messages.add(name + " is busy: the shard threads have little idle time");
        }
        if (metrics.value(TopMetricNames.OPEN_FILES)
                        > LIMIT_FRACTION * metrics.value(TopMetricNames.OPEN_FILES_MAX)
                || metrics.sum(TopMetricNames.CONNECTIONS)
                        > LIMIT_FRACTION * metrics.value(TopMetricNames.CONNECTIONS_MAX)) {
            messages.add(name + " is close to its limit of open files or connections");
        }
    }

    /// The lag of a group without members is expected and is not reported.
    private void checkGroups(List<TopPartitionLag> lags) {
        var members = scrape.series(TopMetricNames.MEMBERS);
        var active =
                members.entrySet().stream()
                        .filter(row -> row.getValue() > 0)
                        .map(row -> row.getKey().get("consumergroup"))
                        .collect(Collectors.toSet());
        lags.stream()
                .filter(lag -> active.contains(lag.group()))
                .collect(
                        Collectors.groupingBy(
                                TopPartitionLag::group,
                                TreeMap::new,
                                Collectors.summarizingDouble(TopPartitionLag::seconds)))
                .forEach((group, seconds) -> {
                    if (seconds.getMax() > ProblemThresholds.LAG_SECONDS_MAX) {
                        long ms = Math.round(seconds.getMax()) * MS_PER_SECOND;
                        messages.add(
                                "Group %s is %s behind"
                                        .formatted(
                                                Table.printable(group), UnitFormat.duration(ms)));
                    }
                });
    }

    private static String abbreviate(Set<String> names) {
        var first = names.stream().limit(NAMES_MAX).collect(Collectors.joining(", "));
        int more = names.size() - NAMES_MAX;
        return more > 0 ? "%s and %s more".formatted(first, more) : first;
    }
}

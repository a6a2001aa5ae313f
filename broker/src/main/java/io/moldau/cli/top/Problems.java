package io.moldau.cli.top;

import io.moldau.cli.text.Table;
import io.moldau.log.explain.Amounts;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/// Lists the cluster's current problems, the most severe first. The thresholds are those of
/// `moldau generate alerts`, but they apply immediately, without the alerts' `for` durations.
final class Problems {
    private static final double IDLE_MIN = 0.3;
    private static final double LIMIT_SHARE = 0.8;
    private static final int DISK_FREE_FACTOR = 3;
    private static final long BEHIND_SECONDS = 600;
    private static final long MS_PER_SECOND = 1_000;
    private static final int NAMES_MAX = 3;

    private final List<String> sentences = new ArrayList<>();
    private final Reading reading;

    private Problems(Reading reading) {
        this.reading = reading;
    }

    static List<String> of(Reading reading, List<Lag> lags) {
        var problems = new Problems(reading);
        problems.cluster();
        reading.nodes().forEach(problems::node);
        problems.groups(lags);
        return List.copyOf(problems.sentences);
    }

    private void cluster() {
        count(Metrics.OFFLINE, "have no leader: they cannot be written or read");
        var refusing =
                reading.all(Metrics.TOO_FEW_IN_SYNC).entrySet().stream()
                        .filter(row -> row.getValue() > 0)
                        .map(row -> row.getKey().get("topic"))
                        .collect(Collectors.toCollection(TreeSet::new));
        if (!refusing.isEmpty()) {
            sentences.add("Topics under min ISR reject acks=all: " + some(refusing));
        }
        if (reading.nodes().stream().allMatch(node -> node.page() != null)
                && reading.sum(Metrics.CONTROLLERS) == 0) {
            sentences.add("There is no active controller: the metadata cannot be changed");
        }
        count(Metrics.UNDER_REPLICATED, "have an out-of-sync replica");
    }

    private void count(String metric, String what) {
        long partitions = Math.round(reading.sum(metric));
        if (partitions > 0) {
            sentences.add(
                    partitions == 1
                            ? "1 partition "
                                    + what.replaceFirst("^have", "has")
                                            .replace("they can", "it can")
                            : partitions + " partitions " + what);
        }
    }

    private void node(NodeReading node) {
        var name = "Node " + node.id();
        if (!node.alive()) {
            sentences.add(name + " is fenced");
        } else if (node.refusal() != null) {
            sentences.add(Table.printable(node.refusal()).replaceFirst("\\.$", ""));
        }
        if (node.page() != null) {
            disks(name, node.page());
            limits(name, node.page());
        }
    }

    private void disks(String name, MetricsPage page) {
        if (page.sum(Metrics.FAILED_DISKS) > 0) {
            sentences.add(name + " has a failed data directory");
        }
        page.all(Metrics.DISK_FREE)
                .forEach((directory, free) -> {
                    double min = page.all(Metrics.DISK_FREE_MIN).getOrDefault(directory, 0.0);
                    boolean full = page.all(Metrics.DISK_FULL).getOrDefault(directory, 0.0) > 0;
                    if (full || free < DISK_FREE_FACTOR * min) {
                        sentences.add(
                                "%s has %s left on %s%s"
                                        .formatted(
                                                name,
                                                Amounts.size(free.longValue()),
                                                Table.printable(
                                                        directory.getOrDefault(
                                                                "directory", "a disk")),
                                                full ? ": produce requests are rejected" : ""));
                    }
                });
    }

    private void limits(String name, MetricsPage page) {
        if (page.value(Metrics.IDLE) < IDLE_MIN) {
            sentences.add(name + " is busy: the shard threads have little idle time");
        }
        if (page.value(Metrics.OPEN_FILES) > LIMIT_SHARE * page.value(Metrics.OPEN_FILES_MAX)
                || page.sum(Metrics.CONNECTIONS)
                        > LIMIT_SHARE * page.value(Metrics.CONNECTIONS_MAX)) {
            sentences.add(name + " is close to its limit of open files or connections");
        }
    }

    /// The lag of a group without members is expected and is not reported.
    private void groups(List<Lag> lags) {
        var members = reading.all(Metrics.MEMBERS);
        var active =
                members.entrySet().stream()
                        .filter(row -> row.getValue() > 0)
                        .map(row -> row.getKey().get("consumergroup"))
                        .collect(Collectors.toSet());
        lags.stream()
                .filter(lag -> active.contains(lag.group()))
                .collect(
                        Collectors.groupingBy(
                                Lag::group,
                                TreeMap::new,
                                Collectors.summarizingDouble(Lag::seconds)))
                .forEach((group, seconds) -> {
                    if (seconds.getMax() > BEHIND_SECONDS) {
                        long ms = Math.round(seconds.getMax()) * MS_PER_SECOND;
                        sentences.add(
                                "Group %s is %s behind"
                                        .formatted(Table.printable(group), Amounts.time(ms)));
                    }
                });
    }

    private static String some(Set<String> names) {
        var first = names.stream().limit(NAMES_MAX).collect(Collectors.joining(", "));
        int more = names.size() - NAMES_MAX;
        return more > 0 ? "%s and %s more".formatted(first, more) : first;
    }
}

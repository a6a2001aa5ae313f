package io.moldau.benchmarks.compare;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;
import picocli.CommandLine.Help.Visibility;
import picocli.CommandLine.Option;

/// The command-line options for a cluster that grows.
@NullMarked
final class GrowthOptions {
    /// The nodes that the cluster starts with, its voters, and the replication factor.
    static final int INITIAL_NODES = 3;

    private static final int NODES_HEAP_MB = 384;
    private static final int TOPICS_HEAP_MB = 3072;

    @Option(
            names = "--grow-nodes",
            split = ",",
            paramLabel = "N",
            showDefaultValue = Visibility.NEVER,
            description =
                    "Instead of the workloads, grows a cluster to each of these numbers of nodes.")
    List<Integer> nodes = new ArrayList<>();

    @Option(
            names = "--grow-topics",
            split = ",",
            paramLabel = "N",
            showDefaultValue = Visibility.NEVER,
            description =
                    "Instead of the workloads, grows three nodes to each of these numbers of topics.")
    List<Integer> topics = new ArrayList<>();

    @Option(
            names = "--one-by-one",
            paramLabel = "N",
            description =
                    "With --grow-topics, how many of the first and of the last topics are created one by one.")
    int oneByOne = 1000;

    @Option(
            names = "--heap",
            paramLabel = "MB",
            showDefaultValue = Visibility.NEVER,
            description =
                    "The maximum heap of each node of a growing cluster: by default "
                            + NODES_HEAP_MB
                            + " with --grow-nodes, and "
                            + TOPICS_HEAP_MB
                            + " with --grow-topics.")
    Optional<Integer> heapMb = Optional.empty();

    boolean isSelected() {
        return !nodes.isEmpty() || !topics.isEmpty();
    }

    /// Returns the number of topics that are created before the first measured ones.
    int warmupTopics() {
        return oneByOne / 2;
    }

    /// Returns the number of nodes that join the initial ones.
    int addedNodes() {
        return nodes.isEmpty() ? 0 : nodes.getLast() - INITIAL_NODES;
    }

    /// Returns the options that override those of the brokers' start scripts.
    List<String> jvmOptions() {
        return isSelected() ? List.of("-Xms64m", "-Xmx" + effectiveHeapMb() + "m") : List.of();
    }

    private int effectiveHeapMb() {
        return heapMb.orElse(nodes.isEmpty() ? TOPICS_HEAP_MB : NODES_HEAP_MB);
    }

    /// @throws IllegalArgumentException if a value is out of range or two options conflict
    void validate() {
        Options.require(
                nodes.isEmpty() || topics.isEmpty(),
                "--grow-nodes and --grow-topics need separate runs");
        Options.require(
                isSelected() || heapMb.isEmpty(), "--heap needs --grow-nodes or --grow-topics");
        Options.requireRange("--heap", effectiveHeapMb(), 128, 65_536);
        Options.requireRange("--one-by-one", oneByOne, 1, 100_000);
        int min = INITIAL_NODES;
        for (int count : nodes) {
            Options.requireRange("the next value of --grow-nodes", count, min, 500);
            min = count + 1;
        }
        min = warmupTopics() + 2 * oneByOne;
        for (int count : topics) {
            Options.requireRange(
                    "with --one-by-one " + oneByOne + ", the next value of --grow-topics",
                    count,
                    min,
                    1_000_000);
            min = count + oneByOne;
        }
    }

    Map<String, Object> describe() {
        return Map.of(
                "nodes",
                nodes,
                "topics",
                topics,
                "oneByOne",
                oneByOne,
                "heapMb",
                effectiveHeapMb());
    }
}

package io.moldau.quorum;

import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.Images;
import io.moldau.metadata.MetadataCommand.AllocateProducerIds;
import io.moldau.metadata.MetadataCommand.AlterConfigs;
import io.moldau.metadata.MetadataCommand.ConfigChange;
import io.moldau.metadata.MetadataCommand.ConfigOp;
import io.moldau.metadata.MetadataCommand.RegisterNode;
import io.moldau.metadata.Outcome;
import io.moldau.quorum.CrashableNode.Incarnation;
import io.moldau.quorum.RunReport.Event;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.config.ConfigResource;
import org.jspecify.annotations.Nullable;

/// Appends unique values to lists in the metadata, reads them behind barriers, and checks that this
/// is linearizable: every state of a list is a prefix of one order, and an operation sees at least
/// the prefix that the operations before it saw. An append that has failed may appear or not.
///
/// A list ignores a repeated value, so each append is followed by the increment of a counter, which
/// shows a command that was applied twice. Thread-safe.
final class ListWorkload {
    private static final ConfigResource LISTS =
            new ConfigResource(ConfigResource.Type.GROUP, "lists");
    private static final int LIST_SIZE = 16;

    /// The counter is the number of producer id blocks that this node has allocated.
    private static final int COUNTER_NODE = 1000;

    private record State(Map<String, String> lists, long counter) {
        static State of(ClusterImage image) {
            long blocks = image.parts().nextProducerId() / ClusterImage.PRODUCER_ID_BLOCK_SIZE;
            return new State(image.configs(LISTS), blocks);
        }

        List<String> list(String name) {
            var text = lists.get(name);
            return text == null ? List.of() : List.of(text.split(",", -1));
        }
    }

    private final RunReport report;
    private final Map<Long, State> statesByIndex = new HashMap<>();
    private final Map<String, String> longestLists = new HashMap<>();

    /// For each list, the longest prefix that a completed operation has seen.
    private final Map<String, Integer> seenSizes = new HashMap<>();

    private final List<Integer> failedValues = new ArrayList<>();
    private final Set<Long> acknowledgedCounts = new HashSet<>();
    private String lastSeenList = "";
    private int nextValue;
    private volatile long counterEpoch = -1;

    ListWorkload(RunReport report) {
        this.report = report;
    }

    /// Must succeed once before the first append.
    CompletableFuture<?> prepare(Incarnation node) {
        var registration =
                RegisterNode.standalone(
                        COUNTER_NODE, Images.id(1), Images.id(2), List.of(), null, Long.MAX_VALUE);
        return node.quorum()
                .submit(registration)
                .thenAccept(
                        outcome -> counterEpoch = ((Outcome.NodeRegistered) outcome).nodeEpoch());
    }

    /// Checks every state of a node that has just started. Its start counts as a read.
    void watch(Incarnation node, Read beforeStart) {
        node.quorum().follow(image -> onImage(node, image), (_, image) -> onImage(node, image));
        var _ = node.caughtUp().thenRun(() -> finishRead(node, beforeStart));
    }

    private synchronized void onImage(Incarnation node, ClusterImage image) {
        if (!node.isRunning()) {
            return;
        }
        var state = State.of(image);
        var first = statesByIndex.putIfAbsent(image.appliedIndex(), state);
        if (first == null) {
            state.lists().forEach((name, list) -> checkOrder(node, name, list + ","));
        } else if (!first.equals(state)) {
            report.fail(
                    "the state at index %s was %s, but node %s has %s"
                            .formatted(image.appliedIndex(), first, node.id(), state));
        }
    }

    private void checkOrder(Incarnation node, String name, String list) {
        var longest = longestLists.getOrDefault(name, "");
        if (list.startsWith(longest)) {
            longestLists.put(name, list);
        } else if (!longest.startsWith(list)) {
            report.fail("a list was %s but node %s has %s".formatted(longest, node.id(), list));
        }
    }

    private static String listOf(int value) {
        return "list-" + value / LIST_SIZE;
    }

    /// Returns a future that succeeds if the append was acknowledged.
    CompletableFuture<?> append(Incarnation node) {
        int value;
        int seenBefore;
        synchronized (this) {
            value = nextValue++;
            seenBefore = seenSizes.getOrDefault(listOf(value), 0);
        }
        var change = new ConfigChange(listOf(value), ConfigOp.APPEND, String.valueOf(value), null);
        var appended =
                node.quorum()
                        .submit(new AlterConfigs(LISTS, List.of(change), false))
                        .whenComplete((outcome, _) -> onAppended(node, value, seenBefore, outcome));
        var _ =
                node.quorum()
                        .submit(new AllocateProducerIds(COUNTER_NODE, counterEpoch))
                        .thenAccept(outcome -> onIncremented(node, outcome));
        return appended;
    }

    private synchronized void onAppended(
            Incarnation node, int value, int seenBefore, @Nullable Outcome outcome) {
        var list = State.of(node.quorum().image()).list(listOf(value));
        if (!node.isRunning()) {
            return;
        }
        if (outcome == null) {
            failedValues.add(value);
            return;
        }
        report.count(Event.APPENDS);
        if (list.indexOf(String.valueOf(value)) < seenBefore) {
            report.fail(
                    "node %s has acknowledged %s, which must follow the first %s values of %s"
                            .formatted(node.id(), value, seenBefore, list));
        }
        onSeen(listOf(value), list.size());
    }

    private synchronized void onIncremented(Incarnation node, Outcome outcome) {
        if (node.isRunning()
                && !(outcome instanceof Outcome.ProducerIdsAllocated block
                        && acknowledgedCounts.add(block.firstId()))) {
            report.fail(
                    "node %s has acknowledged an increment with the repeated or wrong %s"
                            .formatted(node.id(), outcome));
        }
    }

    private void onSeen(String name, int size) {
        seenSizes.merge(name, size, Math::max);
        lastSeenList = name;
    }

    /// What a read must see at least.
    record Read(String list, int size) {}

    synchronized Read beginRead() {
        return new Read(lastSeenList, seenSizes.getOrDefault(lastSeenList, 0));
    }

    /// Returns a future that succeeds if the node has passed a barrier.
    CompletableFuture<?> read(Incarnation node) {
        var read = beginRead();
        return node.quorum().readBarrier().thenRun(() -> finishRead(node, read));
    }

    private synchronized void finishRead(Incarnation node, Read read) {
        var list = State.of(node.quorum().image()).list(read.list());
        if (!node.isRunning()) {
            return;
        }
        report.count(Event.READS);
        if (list.size() < read.size()) {
            report.fail(
                    "node %s reads %s after %s values of that list were seen"
                            .formatted(node.id(), list, read.size()));
        }
        onSeen(read.list(), list.size());
    }

    /// Returns what a [#checkFinalState] behind a later barrier must find.
    synchronized Acknowledged acknowledged() {
        return new Acknowledged(Map.copyOf(seenSizes), acknowledgedCounts.size());
    }

    record Acknowledged(Map<String, Integer> sizes, int increments) {}

    synchronized void checkFinalState(Incarnation node, Acknowledged expected) {
        var state = State.of(node.quorum().image());
        expected.sizes()
                .forEach((name, size) -> {
                    if (state.list(name).size() < size) {
                        report.fail(
                                "node %s has only %s of %s acknowledged values"
                                        .formatted(node.id(), state.list(name), size));
                    }
                });
        // A node's commands are applied in order, unless the earlier one has timed out.
        long values =
                state.lists().keySet().stream().mapToInt(name -> state.list(name).size()).sum();
        long timedOut =
                failedValues.stream()
                        .filter(value -> !state.list(listOf(value)).contains(String.valueOf(value)))
                        .count();
        if (state.counter() < expected.increments() || state.counter() > values + timedOut) {
            report.fail(
                    "the counter of node %s is %s after %s to %s increments"
                            .formatted(
                                    node.id(),
                                    state.counter(),
                                    expected.increments(),
                                    values + timedOut));
        }
    }
}

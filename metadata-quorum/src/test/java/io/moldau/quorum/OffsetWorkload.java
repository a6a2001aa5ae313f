package io.moldau.quorum;

import io.moldau.metadata.Images;
import io.moldau.quorum.CrashableNode.Incarnation;
import io.moldau.quorum.RunReport.Event;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

/// Commits increasing offsets, which observers receive late and apply before they write them.
/// Checks that a node has its own commit when it acknowledges it, and has all acknowledged commits
/// after a barrier or its start. Thread-safe.
final class OffsetWorkload {
    private final RunReport report;

    /// Each incarnation has a group, because only its own commands are applied in order.
    private final Map<Incarnation, String> groups = new ConcurrentHashMap<>();

    private final Map<String, Long> acknowledged = new ConcurrentHashMap<>();
    private long nextOffset;

    OffsetWorkload(RunReport report) {
        this.report = report;
    }

    /// Must succeed once before the first commit, after a node has registered.
    CompletableFuture<?> prepare(Incarnation node) {
        return node.quorum().submit(Images.topic("t", 1, 1, 1));
    }

    /// The start of a node counts as a read.
    void watch(Incarnation node, Map<String, Long> beforeStart) {
        var _ = node.caughtUp().thenRun(() -> check(node, beforeStart));
    }

    synchronized CompletableFuture<?> commit(Incarnation node) {
        long offset = nextOffset++;
        var group = groups.computeIfAbsent(node, _ -> "group-" + offset);
        return node.quorum()
                .submit(TestCluster.commit(group, 0, offset))
                .thenRun(() -> onCommitted(node, group, offset));
    }

    private void onCommitted(Incarnation node, String group, long offset) {
        boolean isUnwritten = node.quorum().appliedIndex() > node.quorum().committedIndex();
        check(node, Map.of(group, offset));
        if (node.isRunning()) {
            acknowledged.merge(group, offset, Math::max);
            report.count(isUnwritten ? Event.UNWRITTEN_COMMITS : Event.WRITTEN_COMMITS);
        }
    }

    Map<String, Long> acknowledged() {
        return Map.copyOf(acknowledged);
    }

    CompletableFuture<?> read(Incarnation node) {
        var expected = acknowledged();
        return node.quorum().readBarrier().thenRun(() -> check(node, expected));
    }

    /// Returns true if the node has these offsets or later ones.
    static boolean has(Incarnation node, Map<String, Long> offsets) {
        return offsets.entrySet().stream()
                .allMatch(expected -> {
                    var found = node.quorum().offsets().get(expected.getKey(), "t", 0);
                    return found != null && found.offset() >= expected.getValue();
                });
    }

    private void check(Incarnation node, Map<String, Long> expected) {
        if (!has(node, expected) && node.isRunning()) {
            report.fail("node %s lacks one of the offsets %s".formatted(node.id(), expected));
        }
    }
}

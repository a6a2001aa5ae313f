package io.moldau.chaos.check;

import io.moldau.chaos.check.Anomaly.Kind;
import io.moldau.chaos.check.Finding.LineFilter;
import io.moldau.chaos.history.MicroOp.Poll;
import io.moldau.chaos.history.MicroOp.Polled;
import io.moldau.chaos.history.MicroOp.Send;
import io.moldau.chaos.history.MicroOp.Sent;
import io.moldau.chaos.history.Operation;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// Detects cycles of transactions that read each other's records (G1c). In such a cycle, each
/// transaction must have committed before the other.
///
/// Only write-read dependencies count. Two transactions may send to the same partitions in opposite
/// orders, because Kafka assigns offsets when records are appended, not when they are committed.
final class CircularReadChecker {
    /// The placeholder graph node of a transaction that is still open or did not commit.
    private static final long NOT_COMMITTED = -2;

    private final Findings findings;

    /// The history index of the transaction of each graph node.
    private final LongList indexes = new LongList();

    /// For each key, maps a value to the graph node that sent it. Contains only values that were
    /// sent in transactions.
    private final Map<Long, PagedLongs> writers = new HashMap<>();

    /// One (node, key, value) triple for each read of a value in [#writers].
    private final LongList reads = new LongList();

    CircularReadChecker(Findings findings) {
        this.findings = findings;
    }

    /// Registers the values of a transaction at its invocation, because they may be read before its
    /// completion appears in the history. Reads of all other values, which are the majority, then
    /// need not be stored.
    void onInvoke(Operation op) {
        for (var microOp : op.microOps()) {
            if (microOp instanceof Send(var key, var value)) {
                recordWrite(NOT_COMMITTED, key, value);
            }
        }
    }

    /// Adds a committed transaction to the graph. A transaction that only sends or only polls
    /// cannot be part of a cycle.
    void onCommitted(Operation op) {
        boolean sends = false;
        boolean polls = false;
        for (var microOp : op.microOps()) {
            sends |= microOp instanceof Send || microOp instanceof Sent;
            polls |= microOp instanceof Polled;
        }
        if (!sends || !polls) {
            return;
        }
        long node = indexes.size();
        indexes.add(op.index());
        for (var microOp : op.microOps()) {
            switch (microOp) {
                case Send(var key, var value) -> recordWrite(node, key, value);
                case Sent(var key, var value, _) -> recordWrite(node, key, value);
                case Polled(var batches) ->
                        batches.forEach(batch ->
                                batch.records()
                                        .forEach(record ->
                                                recordRead(node, batch.key(), record.value())));
                case Poll() -> {
                    // The poll has no result.
                }
            }
        }
    }

    private void recordWrite(long node, long key, long value) {
        writers.computeIfAbsent(key, _ -> new PagedLongs()).put(value, node);
    }

    private void recordRead(long node, long key, long value) {
        if (writerOf(key, value) != PagedLongs.ABSENT) {
            reads.add(node);
            reads.add(key);
            reads.add(value);
        }
    }

    private long writerOf(long key, long value) {
        var writersOfKey = writers.get(key);
        return writersOfKey == null ? PagedLongs.ABSENT : writersOfKey.get(value);
    }

    void check() {
        for (var cycle : new StronglyConnectedComponents(edges()).find()) {
            var filters = new ArrayList<LineFilter>();
            var operationIndexes = new ArrayList<Long>();
            for (int node : cycle) {
                filters.add(LineFilter.ofIndex(indexes.get(node)));
                operationIndexes.add(indexes.get(node));
            }
            findings.add(
                    Kind.CIRCULAR_READ,
                    operationIndexes.getLast(),
                    filters,
                    "transactions %s read each other's records",
                    operationIndexes);
        }
    }

    /// Returns, for each node, the nodes that read its records.
    private List<List<Integer>> edges() {
        var edges = new ArrayList<List<Integer>>();
        for (int i = 0; i < indexes.size(); i++) {
            edges.add(new ArrayList<>(1));
        }
        for (int i = 0; i < reads.size(); i += 3) {
            long writer = writerOf(reads.get(i + 1), reads.get(i + 2));
            if (writer != NOT_COMMITTED && writer != reads.get(i)) {
                edges.get((int) writer).add((int) reads.get(i));
            }
        }
        return edges;
    }
}

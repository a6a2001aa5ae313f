package io.moldau.chaos.check;

import io.moldau.chaos.check.Anomaly.Kind;
import io.moldau.chaos.check.Finding.Needle;
import io.moldau.chaos.history.Mop.Poll;
import io.moldau.chaos.history.Mop.Polled;
import io.moldau.chaos.history.Mop.Send;
import io.moldau.chaos.history.Mop.Sent;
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
final class CircularReads {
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

    CircularReads(Findings findings) {
        this.findings = findings;
    }

    /// Registers the values of a transaction at its invocation, because they may be read before its
    /// completion appears in the history. Reads of all other values, which are the majority, then
    /// need not be stored.
    void onBegun(Operation op) {
        for (var mop : op.mops()) {
            if (mop instanceof Send(var key, var value)) {
                wrote(NOT_COMMITTED, key, value);
            }
        }
    }

    /// Adds a committed transaction to the graph. A transaction that only sends or only polls
    /// cannot be part of a cycle.
    void onCommitted(Operation op) {
        boolean sends = false;
        boolean polls = false;
        for (var mop : op.mops()) {
            sends |= mop instanceof Send || mop instanceof Sent;
            polls |= mop instanceof Polled;
        }
        if (!sends || !polls) {
            return;
        }
        long node = indexes.size();
        indexes.add(op.index());
        for (var mop : op.mops()) {
            switch (mop) {
                case Send(var key, var value) -> wrote(node, key, value);
                case Sent(var key, var value, _) -> wrote(node, key, value);
                case Polled(var batches) ->
                        batches.forEach(batch ->
                                batch.records()
                                        .forEach(found -> read(node, batch.key(), found.value())));
                case Poll() -> {
                    // The poll has no result.
                }
            }
        }
    }

    private void wrote(long node, long key, long value) {
        writers.computeIfAbsent(key, _ -> new PagedLongs()).put(value, node);
    }

    private void read(long node, long key, long value) {
        if (writerOf(key, value) != PagedLongs.ABSENT) {
            reads.add(node);
            reads.add(key);
            reads.add(value);
        }
    }

    private long writerOf(long key, long value) {
        var ofKey = writers.get(key);
        return ofKey == null ? PagedLongs.ABSENT : ofKey.get(value);
    }

    void judge() {
        for (var circle : new Circles(edges()).find()) {
            var needles = new ArrayList<Needle>();
            var names = new ArrayList<Long>();
            for (int node : circle) {
                needles.add(Needle.ofIndex(indexes.get(node)));
                names.add(indexes.get(node));
            }
            findings.add(
                    Kind.CIRCULAR_READ,
                    names.getLast(),
                    needles,
                    "transactions %s read each other's records",
                    names);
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

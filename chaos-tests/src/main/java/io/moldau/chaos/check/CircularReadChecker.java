package io.moldau.chaos.check;

import io.moldau.chaos.check.Anomaly.Kind;
import io.moldau.chaos.check.Finding.LineFilter;
import io.moldau.chaos.history.MicroOp.Poll;
import io.moldau.chaos.history.MicroOp.Polled;
import io.moldau.chaos.history.MicroOp.Send;
import io.moldau.chaos.history.Operation;
import io.moldau.chaos.history.Operation.Stage;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/// Detects cycles of write-read and real-time dependencies (G1c). The order of a process is a part
/// of the order in real time.
///
/// Only a transaction that both sends and polls is a node of the graph. It commits after the
/// invocation of every send that it read, and before any consumer receives its records, whatever
/// its own outcome is. Other operations only narrow these two bounds. A cycle is then either one of
/// reads alone, or a chain of reads whose last transaction committed before the first one could.
/// Since real time is a total order, a cycle with several real-time edges contains such a chain.
///
/// Two transactions may send to the same partitions in opposite orders, because Kafka assigns
/// offsets when records are appended, not when they are committed.
@NullMarked
final class CircularReadChecker {
    private final Findings findings;
    private final List<Transaction> transactions = new ArrayList<>();

    /// For each node, the nodes that read its records.
    private final List<List<Integer>> readers = new ArrayList<>();

    /// The node of each process whose operation in flight has one.
    private final Map<Integer, Integer> inFlight = new HashMap<>();

    /// For each key, maps a value to the node that sent it, or else to the complement (`~`) of the
    /// history index of its invocation. A value that was sent while no node was in flight is
    /// absent, because it precedes every node that can read it.
    private final Map<Long, PagedLongs> writers = new HashMap<>();

    /// All fields are history indexes.
    private static final class Transaction {
        /// Its completion, or its invocation if it has none.
        private long index;

        private long committedAfter;
        private long committedBefore = Long.MAX_VALUE;

        private Transaction(long invocation) {
            index = invocation;
            committedAfter = invocation;
        }
    }

    CircularReadChecker(Findings findings) {
        this.findings = findings;
    }

    /// Registers the values at the invocation, because they may be read before the completion.
    void onInvoke(Operation op) {
        long writer = ~op.index();
        if (sendsAndPolls(op)) {
            writer = transactions.size();
            inFlight.put(op.process(), transactions.size());
            transactions.add(new Transaction(op.index()));
            readers.add(new ArrayList<>(0));
        } else if (inFlight.isEmpty()) {
            return;
        }
        for (var microOp : op.microOps()) {
            if (microOp instanceof Send(var key, var value)) {
                writers.computeIfAbsent(key, _ -> new PagedLongs()).put(value, writer);
            }
        }
    }

    private static boolean sendsAndPolls(Operation op) {
        boolean sends = false;
        boolean polls = false;
        for (var microOp : op.microOps()) {
            sends |= microOp instanceof Send;
            polls |= microOp instanceof Poll;
        }
        return sends && polls && op.f().equals("txn");
    }

    /// @param op a completion with any outcome
    void onCompleted(Operation op) {
        var node = inFlight.remove(op.process());
        if (node != null) {
            var transaction = transactions.get(node);
            transaction.index = op.index();
            if (op.type() == Stage.OK) {
                transaction.committedBefore = Math.min(transaction.committedBefore, op.index());
            }
        }
        for (var microOp : op.microOps()) {
            if (microOp instanceof Polled(var batches)) {
                for (var batch : batches) {
                    var writersOfKey = writers.get(batch.key());
                    if (writersOfKey != null) {
                        for (var record : batch.records()) {
                            onRead(op, node, writersOfKey.get(record.value()));
                        }
                    }
                }
            }
        }
    }

    private void onRead(Operation op, @Nullable Integer reader, long writer) {
        if (writer >= 0) {
            var transaction = transactions.get((int) writer);
            transaction.committedBefore = Math.min(transaction.committedBefore, op.index());
            var others = readers.get((int) writer);
            // [PollChecker] reports a transaction that read its own record.
            if (reader != null
                    && reader != writer
                    && (others.isEmpty() || !others.getLast().equals(reader))) {
                others.add(reader);
            }
        } else if (writer != PagedLongs.ABSENT && reader != null) {
            var transaction = transactions.get(reader);
            transaction.committedAfter = Math.max(transaction.committedAfter, ~writer);
        }
    }

    /// Must be called once, after the last operation.
    void check() {
        new StronglyConnectedComponents(readers).find().forEach(this::reportCycle);
        var visited = new BitSet();
        IntStream.range(0, transactions.size())
                .boxed()
                .sorted(Comparator.comparingLong(node -> -transactions.get(node).committedAfter))
                .forEachOrdered(node -> checkDependents(node, visited));
    }

    private void reportCycle(List<Integer> cycle) {
        var indexes = cycle.stream().map(node -> transactions.get(node).index).sorted().toList();
        findings.add(
                Kind.CIRCULAR_READ,
                indexes.getLast(),
                indexes.stream().map(LineFilter::ofIndex).toList(),
                "transactions %s read each other's records",
                indexes);
    }

    /// Applies the lower bound of `root` to every transaction that depends on it.
    ///
    /// @param visited the nodes that were checked against a bound that is at least as late
    private void checkDependents(int root, BitSet visited) {
        long committedAfter = transactions.get(root).committedAfter;
        var pending = new ArrayDeque<>(List.of(root));
        while (!pending.isEmpty()) {
            int node = pending.pop();
            if (visited.get(node)) {
                continue;
            }
            visited.set(node);
            pending.addAll(readers.get(node));
            var transaction = transactions.get(node);
            if (transaction.committedBefore < committedAfter) {
                findings.add(
                        Kind.CIRCULAR_READ,
                        transaction.index,
                        List.of(
                                LineFilter.ofIndex(transaction.committedBefore),
                                LineFilter.ofIndex(committedAfter),
                                LineFilter.ofIndex(transactions.get(root).index),
                                LineFilter.ofIndex(transaction.index)),
                        "transaction %s had committed by operation %s, but its polls depend on a"
                                + " send that operation %s invoked later",
                        transaction.index,
                        transaction.committedBefore,
                        committedAfter);
            }
        }
    }
}

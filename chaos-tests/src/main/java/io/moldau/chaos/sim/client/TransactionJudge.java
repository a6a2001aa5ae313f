package io.moldau.chaos.sim.client;

import io.moldau.chaos.sim.cluster.SimCluster;
import io.moldau.chaos.sim.disk.Batches;
import io.moldau.chaos.sim.world.Violation;
import io.moldau.log.PartitionLog;
import io.moldau.log.batch.BatchLayout;
import io.moldau.log.batch.EndMarker;
import io.moldau.log.segment.AbortedTransaction;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Tracks the records of each transaction. At the end of the run, it reads the logs as a
/// `read_committed` consumer does, and checks that either all or none of a transaction's records
/// are visible.
public final class TransactionJudge {
    private static final int READ_BYTES = 100_000;

    private enum End {
        /// The producer has not requested a commit.
        NEVER_ASKED,
        /// The producer has requested a commit, and the outcome is unknown.
        IN_DOUBT,
        COMMITTED,
        ABORTED
    }

    private record Sent(int transaction, int partition, long record) {}

    private final SimCluster cluster;
    private final List<End> ends = new ArrayList<>();
    private final List<Sent> sent = new ArrayList<>();

    public TransactionJudge(SimCluster cluster) {
        this.cluster = cluster;
    }

    /// Registers a new transaction and returns its number.
    int begun() {
        ends.add(End.NEVER_ASKED);
        return ends.size() - 1;
    }

    void sent(int transaction, int partition, long record) {
        sent.add(new Sent(transaction, partition, record));
    }

    void gaveUp(int transaction) {
        ends.set(transaction, End.ABORTED);
    }

    void asked(int transaction, boolean commits) {
        ends.set(transaction, commits ? End.IN_DOUBT : End.ABORTED);
    }

    void ended(int transaction, boolean commits) {
        ends.set(transaction, commits ? End.COMMITTED : End.ABORTED);
    }

    boolean mayBeCommitted(int transaction) {
        var end = ends.get(transaction);
        return end == End.IN_DOUBT || end == End.COMMITTED;
    }

    /// Describes a transaction that is open or lacks markers, or returns null if there is none.
    public @Nullable String unfinished() {
        var transactions = cluster.metadata().newest().transactions();
        if (!transactions.decided().isEmpty()) {
            return "transaction markers are missing: " + transactions.decided().iterator().next();
        }
        for (int partition = 0; partition < cluster.mix().partitions(); partition++) {
            var log = logOf(partition);
            if (log == null || log.lastStableOffset(log.logEndOffset()) < log.logEndOffset()) {
                return "a transaction is open in partition " + partition;
            }
        }
        return null;
    }

    private @Nullable PartitionLog logOf(int partition) {
        return cluster.node(cluster.partition(partition).leader()).replica(partition).log();
    }

    /// Checks all transactions. Must be called after the cluster has recovered.
    public void judge() {
        var visible = new ArrayList<Set<Long>>();
        for (int partition = 0; partition < cluster.mix().partitions(); partition++) {
            visible.add(committedIn(logOf(partition)));
        }
        var someThere = new HashSet<Integer>();
        var someMissing = new HashSet<Integer>();
        for (var one : sent) {
            boolean isThere = visible.get(one.partition()).contains(one.record());
            (isThere ? someThere : someMissing).add(one.transaction());
        }
        for (int transaction = 0; transaction < ends.size(); transaction++) {
            var end = ends.get(transaction);
            if (end == End.COMMITTED && someMissing.contains(transaction)) {
                throw new Violation(
                        "transaction %s was committed, but some of its records are missing"
                                .formatted(transaction));
            }
            if ((end == End.ABORTED || end == End.NEVER_ASKED) && someThere.contains(transaction)) {
                throw new Violation(
                        "transaction %s was never committed, but its records are visible".formatted(transaction));
            }
            if (someThere.contains(transaction) && someMissing.contains(transaction)) {
                throw new Violation("transaction %s is only partially visible".formatted(transaction));
            }
        }
    }

    /// Returns the visible records. Like a consumer, it skips the batches of each transaction that
    /// the broker lists as aborted, up to the abort marker.
    private static Set<Long> committedIn(PartitionLog log) {
        var visible = new HashSet<Long>();
        long end = log.lastStableOffset(log.logEndOffset());
        long at = log.logStartOffset();
        while (at < end) {
            var read = log.read(at, end, READ_BYTES, true);
            var aborted =
                    new PriorityQueue<>(Comparator.comparingLong(AbortedTransaction::firstOffset));
            aborted.addAll(log.transactions().abortedIn(read, end));
            var bytes = ByteBuffer.allocate(read.slice().length());
            read.slice().readFully(bytes);
            read.slice().release();
            at = addCommitted(bytes.flip(), aborted, visible, at);
        }
        return visible;
    }

    private static long addCommitted(
            ByteBuffer bytes,
            PriorityQueue<AbortedTransaction> aborted,
            Set<Long> visible,
            long from) {
        var leftOut = new HashSet<Long>();
        long next = from;
        for (int at = 0; at + BatchLayout.HEADER_BYTES <= bytes.limit(); ) {
            long size = BatchLayout.sizeBytes(bytes, at);
            if (at + size > bytes.limit()) {
                break;
            }
            long producerId = BatchLayout.producerId(bytes, at);
            long base = BatchLayout.baseOffset(bytes, at);
            next = base + Batches.count(bytes, at);
            while (!aborted.isEmpty() && aborted.peek().firstOffset() < next) {
                leftOut.add(aborted.poll().producerId());
            }
            if (BatchLayout.isControl(bytes, at)) {
                if (!EndMarker.read(bytes, at).orElseThrow().isCommit()) {
                    leftOut.remove(producerId);
                }
            } else if (!BatchLayout.isTransactional(bytes, at) || !leftOut.contains(producerId)) {
                for (int i = 0; i < Batches.count(bytes, at); i++) {
                    visible.add(Batches.record(bytes, at, i));
                }
            }
            at += (int) size;
        }
        return next;
    }
}

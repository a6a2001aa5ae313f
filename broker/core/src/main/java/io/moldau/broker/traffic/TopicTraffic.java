package io.moldau.broker.traffic;

import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.concurrent.atomic.LongAdder;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// The produce and fetch counters of one topic on this node. Thread-safe.
public final class TopicTraffic {
    private final @Nullable TopicTraffic total;

    /// Each counter is allocated on first use, because most topics of a large node are idle.
    private final AtomicReferenceArray<@Nullable LongAdder> counters =
            new AtomicReferenceArray<>(Counter.values().length);

    private enum Counter {
        RECORDS_IN,
        BYTES_IN,
        BYTES_OUT,
        APPENDS,
        FAILED_APPENDS,
        READS,
        FAILED_READS,
        BYTES_REJECTED,
        REPLICATION_BYTES_IN,
        REPLICATION_BYTES_OUT
    }

    /// @param total also counts everything; null for the node's total itself
    TopicTraffic(@Nullable TopicTraffic total) {
        this.total = total;
    }

    /// Records a successful append to one partition.
    public void appended(long records, long bytes) {
        add(Counter.APPENDS, 1);
        add(Counter.RECORDS_IN, records);
        add(Counter.BYTES_IN, bytes);
    }

    /// Records an append that was rejected or was a duplicate.
    public void notAppended(Errors error) {
        add(Counter.APPENDS, 1);
        if (FailedRequests.isFailedAppend(error)) {
            add(Counter.FAILED_APPENDS, 1);
        }
    }

    /// Records a fetch from one partition.
    public void read(Errors error) {
        add(Counter.READS, 1);
        if (error != Errors.NONE && FailedRequests.isFailedRead(error)) {
            add(Counter.FAILED_READS, 1);
        }
    }

    public void sent(long bytes) {
        add(Counter.BYTES_OUT, bytes);
    }

    public void rejectedAsTooLarge(long bytes) {
        add(Counter.BYTES_REJECTED, bytes);
    }

    public void receivedFromLeader(long bytes) {
        add(Counter.REPLICATION_BYTES_IN, bytes);
    }

    public void sentToFollower(long bytes) {
        add(Counter.REPLICATION_BYTES_OUT, bytes);
    }

    @SuppressWarnings("EnumOrdinal") // Only an index in memory.
    private void add(Counter counter, long amount) {
        var adder = counters.get(counter.ordinal());
        if (adder == null) {
            counters.compareAndSet(counter.ordinal(), null, new LongAdder());
            adder = counters.get(counter.ordinal());
        }
        adder.add(amount);
        if (total != null) {
            total.add(counter, amount);
        }
    }

    @SuppressWarnings("EnumOrdinal") // Only an index in memory.
    private long sum(Counter counter) {
        var adder = counters.get(counter.ordinal());
        return adder == null ? 0 : adder.sum();
    }

    TrafficStats snapshot() {
        return new TrafficStats(
                sum(Counter.RECORDS_IN),
                sum(Counter.BYTES_IN),
                sum(Counter.BYTES_OUT),
                sum(Counter.APPENDS),
                sum(Counter.FAILED_APPENDS),
                sum(Counter.READS),
                sum(Counter.FAILED_READS),
                sum(Counter.BYTES_REJECTED),
                sum(Counter.REPLICATION_BYTES_IN),
                sum(Counter.REPLICATION_BYTES_OUT));
    }
}

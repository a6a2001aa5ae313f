package io.moldau.broker.share;

import io.moldau.broker.share.core.Acknowledgement;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.LongAdder;

/// This node's counters of share group records. Thread-safe.
public final class ShareStats {
    private final Map<Acknowledgement.Type, LongAdder> acknowledged =
            new EnumMap<>(Acknowledgement.Type.class);
    private final LongAdder delivered = new LongAdder();
    private final LongAdder lockTimeouts = new LongAdder();
    private final LongAdder deadLetters = new LongAdder();

    ShareStats() {
        for (var type : Acknowledgement.Type.values()) {
            acknowledged.put(type, new LongAdder());
        }
    }

    void onDelivered(long records) {
        delivered.add(records);
    }

    void onAcknowledged(List<Acknowledgement> acknowledgements) {
        for (var each : acknowledgements) {
            acknowledged.get(each.type()).add(each.last() - each.first() + 1);
        }
    }

    void onLockTimeouts(long records) {
        lockTimeouts.add(records);
    }

    void onDeadLetters(long records) {
        deadLetters.add(records);
    }

    public long delivered() {
        return delivered.sum();
    }

    public long acknowledged(Acknowledgement.Type type) {
        return acknowledged.get(type).sum();
    }

    public long lockTimeouts() {
        return lockTimeouts.sum();
    }

    public long deadLetters() {
        return deadLetters.sum();
    }
}

package io.moldau.broker.replica;

import io.moldau.env.Clock;
import io.moldau.log.ProducerStateReader;
import java.nio.ByteBuffer;
import java.util.Iterator;

/// The producer state that a leader sends to an empty follower. Each part is encoded when it is
/// sent. The first one exists even if there are no producers.
final class ProducerStateParts implements Iterator<ByteBuffer> {
    /// A part has at most 526 KB.
    private static final int PRODUCERS_MAX = 2_000;

    private final ReplicaLogHandle logHandle;
    private final Clock clock;
    private final ProducerStateReader reader;
    private boolean isFirst = true;

    /// @param offset the offset at which the follower's log starts
    ProducerStateParts(ReplicaLogHandle logHandle, long offset, Clock clock) {
        this.logHandle = logHandle;
        this.clock = clock;
        this.reader = new ProducerStateReader(logHandle.log(), offset, clock.wallMs());
    }

    @Override
    public boolean hasNext() {
        return isFirst || reader.hasRemaining();
    }

    @Override
    public ByteBuffer next() {
        isFirst = false;
        return reader.read(logHandle.log(), PRODUCERS_MAX, clock.wallMs());
    }
}

package io.moldau.broker.replica;

import io.moldau.broker.replication.ReplicaLog;
import io.moldau.log.EpochEnd;

/// A read-only view for the replication state machines. It delegates to whichever log instance is
/// currently open.
record KeptLog(LogKeeper keeper) implements ReplicaLog {
    @Override
    public long logStartOffset() {
        return keeper.log().logStartOffset();
    }

    @Override
    public long logEndOffset() {
        return keeper.log().logEndOffset();
    }

    @Override
    public long batchStart(long offset) {
        return keeper.log().batchStart(offset);
    }

    @Override
    public long promisedEndOffset() {
        return keeper.promisedEnd();
    }

    @Override
    public long highWatermark() {
        return keeper.log().highWatermark();
    }

    @Override
    public int latestEpoch() {
        return keeper.log().latestEpoch();
    }

    @Override
    public int epochBefore(long offset) {
        return offset <= logStartOffset() ? -1 : keeper.log().epochOf(offset - 1).orElse(-1);
    }

    @Override
    public EpochEnd endOffsetFor(int epoch) {
        return keeper.log().endOffsetFor(epoch);
    }
}

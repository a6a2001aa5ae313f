package io.moldau.broker.link.peer;

import io.moldau.broker.link.common.LinkContext;
import io.moldau.broker.link.common.Signal;
import io.moldau.metadata.link.Pairs;
import io.moldau.proto.link.Link;
import io.moldau.proto.link.LinkChange;
import io.moldau.proto.link.PairChange;
import io.moldau.proto.link.PairRole;
import org.jspecify.annotations.NullMarked;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Renews the node's write gate while the process runs. After a start or a pause, it leaves that to
/// the peer's response for a limited time. It has a thread of its own, because [PeerMonitor] blocks
/// while the peer does not respond.
///
/// The nodes record in the metadata that they ask in vain. A node that starts meanwhile has missed
/// nothing and hardly waits, so a dead standby does not slow a rolling restart.
@NullMarked
public final class WriteGateRenewer implements Runnable {
    private static final Logger LOGGER = LoggerFactory.getLogger(WriteGateRenewer.class);
    private static final long INTERVAL_MS = 250;
    private static final long WAIT_MS = 10_000;
    private static final long SHORT_WAIT_MS = 1_000;
    private static final long RECORD_INTERVAL_MS = 5_000;
    private static final long RECORD_VALID_MS = 30_000;

    private final LinkContext link;
    private final PeerMonitor monitor;
    private final Signal signal = new Signal();
    private boolean isWaiting;
    private long waitBeganMs;
    private long lastStepMs;
    private long recordedMs;

    public WriteGateRenewer(LinkContext link, PeerMonitor monitor) {
        this.link = link;
        this.monitor = monitor;
    }

    @Override
    public void run() {
        while (!signal.isStopped()) {
            var current = link.link();
            if (current != null && current.hasPair()) {
                step(current, link.clock().wallMs());
            }
            signal.await(INTERVAL_MS);
        }
    }

    private void step(Link current, long nowMs) {
        boolean wasPaused = Math.abs(nowMs - lastStepMs) > WAIT_MS / 2;
        lastStepMs = nowMs;
        if (link.gate().isRenewed(current.getPair(), nowMs)) {
            isWaiting = false;
            link.gate().renew(nowMs);
            recordSilence(current, nowMs);
        } else if (!isWaiting || wasPaused) {
            isWaiting = true;
            waitBeganMs = nowMs;
            monitor.askNow();
        } else if (Math.abs(nowMs - waitBeganMs) >= waitMsOf(current)) {
            if (Pairs.is(current, PairRole.PRIMARY)) {
                LOGGER.atWarn()
                        .addKeyValue("link", link.name())
                        .log(
                                "accepting writes without a response from the other cluster of the pair");
            }
            isWaiting = false;
            link.gate().renew(nowMs);
        }
    }

    private long waitMsOf(Link current) {
        long ageMs = Math.abs(waitBeganMs - current.getPair().getUnansweredMs());
        return ageMs < RECORD_VALID_MS ? SHORT_WAIT_MS : WAIT_MS;
    }

    private void recordSilence(Link current, long nowMs) {
        long latestMs =
                Math.max(
                        Math.max(monitor.contact().getTimeMs(), current.getPair().getSinceMs()),
                        Math.max(recordedMs, current.getPair().getUnansweredMs()));
        if (Pairs.is(current, PairRole.PRIMARY)
                && Math.abs(nowMs - latestMs) >= RECORD_INTERVAL_MS) {
            recordedMs = nowMs;
            var change =
                    PairChange.newBuilder()
                            .setEpoch(current.getPair().getOwn().getEpoch())
                            .setTimeMs(nowMs)
                            .setUnanswered(PairChange.Step.getDefaultInstance());
            var _ = link.submit(LinkChange.newBuilder().setPair(change));
        }
    }

    /// Makes [#run()] return soon. Thread-safe.
    public void stop() {
        signal.stop();
    }
}

package io.moldau.broker.pair;

import io.moldau.env.Clock;
import io.moldau.metadata.link.Pairs;
import io.moldau.metadata.link.WriteRefusal;
import io.moldau.proto.link.Link;
import io.moldau.proto.link.Pair;
import io.moldau.proto.link.PairRole;
import io.moldau.proto.link.PairState;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/// Decides whether this node of a pair accepts writes. The role in the metadata is not enough: the
/// peer may have been promoted while this process did not run, and the quorum may be unable to
/// store that. Thread-safe.
///
/// The gate is open only while it is renewed. Each write reads the clock, so none can overtake the
/// thread that would notice a pause. It is the wall clock, because the monotonic one stands still
/// while a machine is suspended.
@NullMarked
public final class WriteGate {
    /// A process that has not renewed the gate for this long was paused.
    private static final long PAUSE_MS = 5_000;

    private final Clock clock;
    private final long startedMs;
    private volatile long renewedMs = Long.MIN_VALUE / 2;
    private volatile @Nullable PairState promotedPeer;

    public WriteGate(Clock clock) {
        this.clock = clock;
        this.startedMs = clock.wallMs();
    }

    /// Returns null if this node accepts writes, and then allocates nothing.
    ///
    /// @param link the link of the cluster's pair
    public @Nullable WriteRefusal check(Link link) {
        var pair = link.getPair();
        if (!Pairs.acceptsWrites(pair)) {
            return WriteRefusal.of(link);
        }
        if (isFencedBy(pair, promotedPeer)) {
            return WriteRefusal.fenced(link);
        }
        return isRenewed(pair, clock.wallMs()) ? null : WriteRefusal.askingPeer(link);
    }

    /// Returns false once this node knows that its cluster is not the primary.
    public boolean isPrimary(Link link) {
        return Pairs.is(link, PairRole.PRIMARY) && !isFencedBy(link.getPair(), promotedPeer);
    }

    /// Returns false if the node must ask its peer. A role that the cluster has taken just now,
    /// while this process ran, needs no confirmation.
    public boolean isRenewed(Pair pair, long nowMs) {
        return Math.abs(nowMs - renewedMs) < PAUSE_MS
                || (pair.getSinceMs() >= startedMs
                        && Math.abs(nowMs - pair.getSinceMs()) < PAUSE_MS);
    }

    /// @param timeMs a wall-clock time at which the node had no reason to ask its peer
    public void renew(long timeMs) {
        renewedMs = timeMs;
    }

    /// Stops the writes at once if the state of the peer ends this cluster's role.
    public synchronized void onPeerState(Pair pair, PairState peer) {
        var known = promotedPeer;
        boolean isLatest =
                known == null || !isFencedBy(pair, known) || peer.getEpoch() > known.getEpoch();
        if (isLatest && isFencedBy(pair, peer)) {
            promotedPeer = peer;
        }
    }

    private static boolean isFencedBy(Pair pair, @Nullable PairState peer) {
        return peer != null
                && Pairs.isFencedBy(pair.getOwn(), peer)
                && peer.getPairId().equals(pair.getOwn().getPairId());
    }
}

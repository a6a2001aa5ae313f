package io.moldau.metadata.link;

import io.moldau.proto.link.Failback;
import io.moldau.proto.link.Link;
import io.moldau.proto.link.Pair;
import io.moldau.proto.link.PairRole;
import io.moldau.proto.link.PairState;
import org.jspecify.annotations.NullMarked;

/// What the state of a pair allows; see `pair.proto`.
@NullMarked
public final class Pairs {
    /// A primary ends its handover after this time without a response of the standby.
    private static final long HANDOVER_SILENCE_MS_MAX = 10_000;

    private Pairs() {}

    /// Returns true if the link is part of a pair in which this cluster has the role.
    public static boolean is(Link link, PairRole role) {
        return link.hasPair() && link.getPair().getOwn().getRole() == role;
    }

    public static boolean acceptsWrites(Pair pair) {
        return pair.getOwn().getRole() == PairRole.PRIMARY && !pair.getHandover().getFrozen();
    }

    /// Returns the wall-clock time at which the primary cancels its handover, unless the standby
    /// responds again before. A standby that has given up may be unable to send its cancellation.
    public static long handoverEndMs(Pair pair) {
        var handover = pair.getHandover();
        if (pair.getContact().getReport().getEndedCutoverId() >= handover.getId()) {
            return handover.getSinceMs();
        }
        long respondedMs = Math.max(handover.getSinceMs(), pair.getContact().getTimeMs());
        return Math.min(handover.getDeadlineMs(), respondedMs + HANDOVER_SILENCE_MS_MAX);
    }

    /// Returns true if the link may copy from its source. A standby copies only after its peer has
    /// been the primary of the same epoch, because until then the peer can be promoted by force.
    public static boolean mayCopy(Link link) {
        var pair = link.getPair();
        return !link.hasPair()
                || (pair.getOwn().getRole() == PairRole.STANDBY
                        && pair.getPeer().getRole() == PairRole.PRIMARY
                        && pair.getPeer().getEpoch() == pair.getOwn().getEpoch());
    }

    /// Returns true from the request for a failback until the standby has caught up. Until then, it
    /// may lack records that it had before.
    public static boolean isFailingBack(Link link) {
        var pair = link.getPair();
        return is(link, PairRole.REJOINING)
                || (pair.hasFailback()
                        && pair.getFailback().getEpoch() == pair.getOwn().getEpoch()
                        && pair.getFailback().getPhase() != Failback.Phase.COMPLETE);
    }

    /// Returns true if somebody waits for a cut that the standby has not stored yet.
    public static boolean isCutRequested(Link link) {
        return link.getCut().getServedRequests() < link.getCutRequests();
    }

    /// Returns true if `peer` is a later state than the one that `pair` knows. Messages can
    /// overtake each other, but a cluster passes through the roles of an epoch in one order.
    public static boolean isNewerThanKnown(Pair pair, PairState peer) {
        var known = pair.getPeer();
        return !pair.hasPeer()
                || peer.getEpoch() > known.getEpoch()
                || (peer.getEpoch() == known.getEpoch()
                        && positionOf(peer.getRole()) > positionOf(known.getRole()));
    }

    /// Returns true if one of two topics, in different clusters, was copied from the other.
    public static boolean areCounterparts(
            String topicId, String sourceTopicId, String otherId, String otherSourceId) {
        return sourceTopicId.equals(otherId) || otherSourceId.equals(topicId);
    }

    /// Returns the value of the pair's `StateSerial` in its current epoch.
    public static long serialOf(Pair pair) {
        var serial = pair.getStateSerial();
        return serial.getEpoch() == pair.getOwn().getEpoch() ? serial.getValue() : 0;
    }

    private static int positionOf(PairRole role) {
        return switch (role) {
            case PROMOTING, UNRECOGNIZED -> 0;
            case PRIMARY -> 1;
            case FENCED -> 2;
            case REJOINING -> 3;
            case STANDBY -> 4;
        };
    }

    /// Returns true if the peer has given up its role in a switchover to this cluster.
    public static boolean isHandedOver(PairState own, PairState peer) {
        return own.getRole() == PairRole.STANDBY
                && peer.getRole() == PairRole.STANDBY
                && peer.getEpoch() == own.getEpoch() + 1;
    }

    /// Returns true if the peer's state ends this cluster's role. Two primaries have the same epoch
    /// only after one has lost metadata.
    public static boolean isFencedBy(PairState own, PairState peer) {
        return peer.getEpoch() > own.getEpoch()
                ? !isHandedOver(own, peer)
                : peer.getEpoch() == own.getEpoch() && claimsWrites(own) && claimsWrites(peer);
    }

    private static boolean claimsWrites(PairState state) {
        return state.getRole() == PairRole.PRIMARY || state.getRole() == PairRole.PROMOTING;
    }
}

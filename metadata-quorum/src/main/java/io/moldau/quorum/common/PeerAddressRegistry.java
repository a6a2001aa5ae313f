package io.moldau.quorum.common;

import io.moldau.env.HostPort;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.ToLongFunction;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftConfiguration;
import org.jspecify.annotations.Nullable;

/// Resolves the address of a Raft peer from the first of these sources that has one:
///
/// 1. the address that the peer has announced since its latest registration;
/// 2. its latest registration;
/// 3. the Raft configuration;
/// 4. the address that was given when this node joined or when the peer was added.
public final class PeerAddressRegistry {
    private record Announcement(HostPort address, long nodeEpoch) {}

    private final Map<RaftPeerId, HostPort> initialAddresses = new ConcurrentHashMap<>();
    private final Map<RaftPeerId, Announcement> announcements = new ConcurrentHashMap<>();
    private final ToLongFunction<RaftPeerId> nodeEpochs;
    private final Function<RaftPeerId, @Nullable HostPort> registered;
    private volatile @Nullable RaftConfiguration membership;
    private volatile boolean replaying;

    /// @param nodeEpochs returns a peer's node epoch, which changes with every registration
    public PeerAddressRegistry(
            Function<RaftPeerId, @Nullable HostPort> registered,
            ToLongFunction<RaftPeerId> nodeEpochs) {
        this.registered = registered;
        this.nodeEpochs = nodeEpochs;
    }

    public void setInitialAddress(RaftPeerId peer, HostPort address) {
        initialAddresses.put(peer, address);
    }

    /// Records an address that the peer announced itself. It is valid until the peer registers
    /// again.
    public void onAnnouncement(RaftPeerId peer, HostPort address) {
        var last = announcements.get(peer);
        long epoch = nodeEpochs.applyAsLong(peer);
        if (last == null || last.nodeEpoch() != epoch || !last.address().equals(address)) {
            announcements.put(peer, new Announcement(address, epoch));
        }
    }

    /// Makes announcements outlast registrations until [#onReplayed]: the registrations that a
    /// starting node replays are older than any announcement.
    public void onReplaying() {
        replaying = true;
    }

    public void onReplayed() {
        announcements.replaceAll(
                (peer, last) -> new Announcement(last.address(), nodeEpochs.applyAsLong(peer)));
        replaying = false;
    }

    public void setMembership(RaftConfiguration current) {
        membership = current;
    }

    /// @throws NoSuchElementException if the peer's address is unknown
    public HostPort of(RaftPeerId id) {
        var found = find(id);
        if (found == null) {
            throw new NoSuchElementException("the address of %s is unknown".formatted(id));
        }
        return found;
    }

    /// Returns `null` if the peer's address is unknown.
    public @Nullable HostPort find(RaftPeerId id) {
        var announced = announcements.get(id);
        if (announced != null
                && (replaying || announced.nodeEpoch() == nodeEpochs.applyAsLong(id))) {
            return announced.address();
        }
        var newest = registered.apply(id);
        if (newest != null) {
            return newest;
        }
        var current = membership;
        var peer =
                current == null
                        ? null
                        : current.getPeer(id, RaftPeerRole.FOLLOWER, RaftPeerRole.LISTENER);
        var configured = QuorumMember.addressOf(peer);
        return configured == null ? initialAddresses.get(id) : configured;
    }
}

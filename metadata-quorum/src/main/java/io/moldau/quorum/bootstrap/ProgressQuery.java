package io.moldau.quorum.bootstrap;

import io.moldau.env.HostPort;
import io.moldau.peer.PeerChannels;
import io.moldau.quorum.bootstrap.DiscoveryResponse.MemberProgress;
import io.moldau.quorum.common.QuorumMember;
import io.moldau.quorum.ratis.QuorumIdentity;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;

/// Asks the running nodes what they know of a member's progress.
public final class ProgressQuery {
    private static final long RESPONSE_TIMEOUT_MS = 2_000;

    /// How long the other nodes may take once one has responded.
    private static final long GRACE_MS = 200;

    private static final int OBSERVERS_ASKED_BY_OBSERVER = 8;

    private ProgressQuery() {}

    /// Returns the addresses that a starting member asks. A voter asks all members, because its
    /// vote may count before it meets one that knows of a rollback. An observer asks the voters and
    /// the observers that follow it by node id, so that a restart of a large cluster does not
    /// connect every node to every other one.
    public static List<HostPort> addressesFor(QuorumIdentity self) {
        Predicate<QuorumMember> isSelf = member -> member.directoryId().equals(self.directoryId());
        var observers = new ArrayList<>(self.observers());
        observers.sort(Comparator.comparingInt(QuorumMember::nodeId));
        int position = (int) observers.stream().takeWhile(isSelf.negate()).count();
        Collections.rotate(observers, -position);
        int limit =
                self.voters().stream().anyMatch(isSelf)
                        ? observers.size()
                        : OBSERVERS_ASKED_BY_OBSERVER;
        return Stream.concat(
                        self.voters().stream().filter(isSelf.negate()),
                        observers.stream().filter(isSelf.negate()).limit(limit))
                .map(QuorumMember::address)
                .filter(Objects::nonNull)
                .toList();
    }

    /// Returns the progress that each responding node knows. It does not wait for nodes that are
    /// down, because this node may be the first to start after an outage.
    public static List<MemberProgress> of(
            Uuid directoryId, Collection<HostPort> addresses, PeerChannels channels) {
        var client = new DiscoveryClient(channels);
        var known = new CopyOnWriteArrayList<MemberProgress>();
        var done = new CompletableFuture<Void>();
        Consumer<DiscoveryClient.Reply> onReply =
                reply -> {
                    if (known.addAll(progressIn(reply, directoryId))) {
                        var _ = done.completeOnTimeout(null, GRACE_MS, TimeUnit.MILLISECONDS);
                    }
                };
        var requests =
                addresses.stream()
                        .map(address -> client.discover(address, RESPONSE_TIMEOUT_MS))
                        .map(reply -> reply.thenAccept(onReply))
                        .toArray(CompletableFuture[]::new);
        var _ = CompletableFuture.allOf(requests).whenComplete((_, _) -> done.complete(null));
        done.completeOnTimeout(null, 2 * RESPONSE_TIMEOUT_MS, TimeUnit.MILLISECONDS).join();
        return List.copyOf(known);
    }

    private static List<MemberProgress> progressIn(DiscoveryClient.Reply reply, Uuid directoryId) {
        return reply instanceof DiscoveryClient.Reply.Received(var response)
                ? response.progress().stream()
                        .filter(member -> member.directoryId().equals(directoryId))
                        .toList()
                : List.of();
    }
}

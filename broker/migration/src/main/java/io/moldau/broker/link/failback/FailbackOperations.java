package io.moldau.broker.link.failback;

import io.moldau.broker.link.client.SourceConfig;
import io.moldau.broker.link.common.LinkContext;
import io.moldau.broker.link.common.LinkException;
import io.moldau.broker.link.peer.PeerClient;
import io.moldau.broker.text.ShellWords;
import io.moldau.metadata.link.Pairs;
import io.moldau.proto.link.Failback;
import io.moldau.proto.link.FailbackRequest;
import io.moldau.proto.link.FailbackRequest.Action;
import io.moldau.proto.link.Link;
import io.moldau.proto.link.LinkResponse;
import io.moldau.proto.link.PairChange;
import io.moldau.proto.link.PairRole;
import io.moldau.proto.link.PeerRequest;
import org.jspecify.annotations.NullMarked;

/// The requests of `moldau link failback`. The controller completes a failback. They block.
@NullMarked
public record FailbackOperations(LinkContext link, LogProbes probes) {
    /// Returns the plan of a dry run, or else the stored failback.
    public LinkResponse.Builder handle(FailbackRequest request) throws LinkException {
        var current = link.requireLink();
        if (!current.hasPair()) {
            throw new LinkException(
                    "The link %s is not part of a pair. To return from a plain link, run 'moldau link reverse'."
                            .formatted(link.name()));
        }
        var action = request.getAction();
        if ((action == Action.BEGIN || action == Action.DRY_RUN) && !hasBegun(current)) {
            try (var peer = new PeerClient(new SourceConfig(link.name(), current.getSettings()))) {
                current = withRoleFrom(peer);
                if (!hasBegun(current)) {
                    var primary = new Primary(link, peer, current.getPair().getOwn().getEpoch());
                    if (action == Action.DRY_RUN) {
                        return dryRun(primary);
                    }
                    begin(current, primary);
                }
            }
        }
        var pair = link.requireLink().getPair();
        var response = LinkResponse.newBuilder();
        return pair.hasFailback() ? response.setFailback(pair.getFailback()) : response;
    }

    private static boolean hasBegun(Link current) {
        return Pairs.is(current, PairRole.STANDBY) || Pairs.is(current, PairRole.REJOINING);
    }

    /// A primary may not have learned of the promotion yet.
    private Link withRoleFrom(PeerClient peer) throws LinkException {
        try {
            peer.call(link, PeerRequest.newBuilder());
        } catch (LinkException e) {
            throw new LinkException(
                    "The failback has not begun, because it needs the primary: " + e.getMessage());
        }
        var current = link.requireLink();
        if (Pairs.is(current, PairRole.PRIMARY) || Pairs.is(current, PairRole.PROMOTING)) {
            throw new LinkException(
                    "This cluster is the primary, so it needs no failback. If the other cluster is fenced, run the command with -b %s."
                            .formatted(
                                    ShellWords.quote(current.getSettings().getBootstrapServers())));
        }
        return current;
    }

    private LinkResponse.Builder dryRun(Primary primary) throws LinkException {
        var plan = FailbackPlans.of(FailbackPlanner.plan(primary, probes).partitions(), primary);
        return LinkResponse.newBuilder().setFailback(Failback.newBuilder().setPlan(plan));
    }

    private void begin(Link current, Primary primary) throws LinkException {
        primary.check();
        var requested = Failback.newBuilder().setRequestedMs(link.clock().wallMs());
        link.apply(current, PairChange.newBuilder().setAdvanceFailback(requested));
    }
}

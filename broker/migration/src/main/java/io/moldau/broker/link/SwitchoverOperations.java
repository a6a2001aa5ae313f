package io.moldau.broker.link;

import io.moldau.broker.link.client.SourceConfig;
import io.moldau.broker.link.common.LinkContext;
import io.moldau.broker.link.common.LinkException;
import io.moldau.broker.link.peer.PeerClient;
import io.moldau.metadata.link.Pairs;
import io.moldau.proto.link.Cutover;
import io.moldau.proto.link.Link;
import io.moldau.proto.link.LinkResponse;
import io.moldau.proto.link.PairRole;
import io.moldau.proto.link.PeerRequest;
import io.moldau.proto.link.SwitchoverRequest;
import org.jspecify.annotations.NullMarked;

/// Begins a switchover in the standby. The controller completes it.
@NullMarked
record SwitchoverOperations(LinkContext link) {
    /// The response has the ID of the cutover, which may have been in progress, or 0 if this
    /// cluster is the primary.
    LinkResponse.Builder switchOver(SwitchoverRequest request) throws LinkException {
        var current = link.requireLink();
        if (!current.hasPair()) {
            throw new LinkException(
                    "The link %1$s was created without --standby, so its clusters cannot exchange their roles. Use 'moldau link promote %1$s'."
                            .formatted(link.name()));
        }
        if (Pairs.is(current, PairRole.STANDBY) && !current.hasCutover()) {
            contactPrimary(current);
            current = link.requireLink();
        }
        return switch (current.getPair().getOwn().getRole()) {
            case STANDBY ->
                    current.hasCutover()
                            ? LinkResponse.newBuilder().setCutoverId(current.getCutoverId())
                            : begin(request);
            case PRIMARY -> {
                if (current.getPair().hasHandover()) {
                    throw new LinkException(
                            "This cluster is handing the primary's role over to its standby. Repeat the command when that has ended.");
                }
                yield LinkResponse.newBuilder();
            }
            case PROMOTING, UNRECOGNIZED ->
                    throw new LinkException(
                            "A forced promotion of this cluster is in progress; see 'moldau link status %s'."
                                    .formatted(link.name()));
            case FENCED, REJOINING ->
                    throw new LinkException(
                            "The other cluster was promoted by force, and this one is not its standby yet. Run 'moldau link failback %s' in this cluster first."
                                    .formatted(link.name()));
        };
    }

    /// This also completes a switchover whose outcome was unknown.
    private void contactPrimary(Link current) throws LinkException {
        try (var peer = new PeerClient(new SourceConfig(link.name(), current.getSettings()))) {
            peer.call(link, PeerRequest.newBuilder());
        } catch (LinkException e) {
            throw new LinkException(
                    "A switchover needs the primary, but %s. If the primary is lost, run 'moldau link promote %s --force'."
                            .formatted(e.getMessage(), link.name()));
        }
    }

    private LinkResponse.Builder begin(SwitchoverRequest request) throws LinkException {
        return new CutoverOperations(link)
                .begin(
                        link.topics(),
                        Cutover.newBuilder()
                                .addAllAccepted(CutoverOperations.known(request.getAcceptedList()))
                                .addAllAcceptedNames(request.getAcceptedNamesList()),
                        request.getTimeoutMs());
    }
}

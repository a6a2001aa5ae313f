package io.moldau.broker.link.schema;

import io.moldau.broker.link.common.LinkContext;
import io.moldau.broker.link.common.LinkException;
import io.moldau.broker.link.peer.PeerClient;
import io.moldau.metadata.Outcome;
import io.moldau.metadata.link.Pairs;
import io.moldau.metadata.schema.command.CopiedSchemaDecisions;
import io.moldau.metadata.schema.command.RegistryDecisions;
import io.moldau.proto.link.Link;
import io.moldau.proto.link.LinkChange;
import io.moldau.proto.link.LostSchemas;
import io.moldau.proto.link.PairChange;
import io.moldau.proto.link.PairRole;
import io.moldau.proto.link.PairSchemasChange;
import io.moldau.proto.link.SchemasRequest;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Makes the registry of a standby equal to that of its primary. Blocks.
///
/// Several nodes may do so at once. A command is valid only for the local state from before the
/// primary was read, so it never replaces a later state.
@NullMarked
public final class SchemaSync {
    private static final Logger LOGGER = LoggerFactory.getLogger(SchemaSync.class);

    /// The passes that may be in vain because one of the registries has changed meanwhile.
    private static final int RETRIES_MAX = 20;

    private SchemaSync() {}

    /// On return, this cluster has every schema that the primary had at the call and has not
    /// deleted. The primary gets those that only this cluster had.
    ///
    /// @return a notice for each of those
    public static List<String> run(LinkContext link, PeerClient peer) throws LinkException {
        return run(link, SchemaPeer.of(link, peer));
    }

    static List<String> run(LinkContext link, SchemaPeer peer) throws LinkException {
        var current = link.requireLink();
        var notices = new LinkedHashSet<String>();
        var offered = new HashSet<LostSchemas>();
        for (int retries = 0; retries < RETRIES_MAX; ) {
            var primary = PeerRegistry.read(link, peer, true);
            primary.fetchSchemas();
            requirePrimary(link, current);
            SchemaOperations.avoid(link, primary.ids());
            var own = new OwnSchemas(primary, Pairs.is(current, PairRole.REJOINING));
            if (own.isEmpty()) {
                if (copy(link, current, primary)) {
                    notices.forEach(notice -> logKept(link, notice));
                    return List.copyOf(notices);
                }
                retries++;
                continue;
            }
            own.describe().forEach(line -> notices.add("The primary lacked %s.".formatted(line)));
            var offers = own.nextOffers();
            retries += offered.addAll(offers) ? 0 : 1;
            for (var offer : offers) {
                var _ = peer.call(SchemasRequest.newBuilder().setKeep(offer));
            }
        }
        throw LinkException.retriable("the schemas change faster than they can be copied");
    }

    /// Returns a line for each schema that only this cluster has. Changes nothing.
    public static List<String> lost(LinkContext link, PeerClient peer) throws LinkException {
        return lost(link, SchemaPeer.of(link, peer));
    }

    static List<String> lost(LinkContext link, SchemaPeer peer) throws LinkException {
        var primary = PeerRegistry.read(link, peer, false);
        primary.fetchSchemas();
        return new OwnSchemas(primary, true).describe();
    }

    /// Each response has updated the peer's state.
    private static void requirePrimary(LinkContext link, Link before) throws LinkException {
        var pair = link.requireLink().getPair();
        if (!pair.getOwn().equals(before.getPair().getOwn())
                || pair.getPeer().getRole() != PairRole.PRIMARY
                || pair.getPeer().getEpoch() != pair.getOwn().getEpoch()) {
            throw LinkException.retriable("the other cluster is not the primary");
        }
    }

    /// Returns false if another node has changed the registry first.
    private static boolean copy(LinkContext link, Link current, PeerRegistry primary)
            throws LinkException {
        long revision = primary.local.revision();
        for (var builder : CopyPlan.of(primary)) {
            var part = builder.setRevision(revision).build();
            var change =
                    PairChange.newBuilder()
                            .setEpoch(current.getPair().getOwn().getEpoch())
                            .setSchemas(PairSchemasChange.newBuilder().setCopy(part));
            if (link.submit(LinkChange.newBuilder().setPair(change)).join()
                    instanceof Outcome.Rejected(var error, var message)) {
                if (error == RegistryDecisions.STALE) {
                    return false;
                }
                throw new LinkException("cannot copy the schemas: " + message);
            }
            revision = CopiedSchemaDecisions.nextRevision(part);
        }
        return true;
    }

    private static void logKept(LinkContext link, String notice) {
        LOGGER.atWarn()
                .addKeyValue("link", link.name())
                .addKeyValue("reason", notice)
                .log("added a schema to the primary as a deleted version");
    }
}

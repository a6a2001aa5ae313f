package io.moldau.metadata.link.command;

import static io.moldau.metadata.decision.Decision.done;
import static io.moldau.metadata.link.command.LinkEdits.invalid;

import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.ImageEdit;
import io.moldau.metadata.decision.Decision;
import io.moldau.metadata.decision.SchemaIdDecisions;
import io.moldau.metadata.link.Links;
import io.moldau.proto.link.CreateLink;
import io.moldau.proto.link.Link;
import org.jspecify.annotations.NullMarked;

/// Creates a link, and gives the cluster ranges of producer and schema IDs of its own.
@NullMarked
final class LinkCreation {
    private static final int LINKS_MAX = 16;

    /// Each cluster takes one of these ranges of producer IDs at random, so that two clusters with
    /// links do not use the same IDs. All ranges end below 2^53, which JSON numbers can represent.
    private static final int PRODUCER_ID_RANGES = 1 << 20;

    private static final long PRODUCER_ID_RANGE_SIZE = 1L << 32;

    private LinkCreation() {}

    static Decision create(String name, CreateLink command, ClusterImage image) {
        var links = image.links();
        if (links.link(name) != null) {
            return invalid(image, "The link %s already exists.".formatted(name));
        }
        if (name.isEmpty()) {
            return invalid(image, "The name of a link must not be empty.");
        }
        var pair = links.pairLink();
        if (pair != null) {
            return invalid(
                    image,
                    "A primary or standby can have no other link, and this cluster is part of the pair %s."
                            .formatted(pair.getName()));
        }
        if (links.links().size() >= LINKS_MAX) {
            return invalid(
                    image,
                    "A cluster can have at most %s links; delete one first.".formatted(LINKS_MAX));
        }
        var edit = new ImageEdit(image);
        long nextProducerId = image.parts().nextProducerId();
        if (nextProducerId < Links.PRODUCER_ID_FLOOR) {
            long range = Math.floorMod(command.getSeed(), PRODUCER_ID_RANGES);
            edit.nextProducerId(Links.PRODUCER_ID_FLOOR + range * PRODUCER_ID_RANGE_SIZE);
            links = new Links(links.links(), links.topics(), nextProducerId, links.rewinds());
        }
        var link =
                Link.newBuilder()
                        .setName(name)
                        .setSettings(command.getSettings())
                        .setSourceClusterId(command.getSourceClusterId());
        return done(
                SchemaIdDecisions.separate(
                        edit.links(links.with(link.build())).build(),
                        command.getSchemaIdRangesList()));
    }
}

package io.moldau.metadata.link.command;

import static io.moldau.metadata.decision.Decision.done;

import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.ImageEdit;
import io.moldau.metadata.decision.Decision;
import io.moldau.metadata.link.Links;
import io.moldau.proto.link.Link;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.NullMarked;

/// The results that the decisions of links and pairs share.
@NullMarked
final class LinkEdits {
    private LinkEdits() {}

    static Decision put(Link.Builder link, ClusterImage image) {
        return put(image.links().with(link.build()), image);
    }

    static Decision put(Links links, ClusterImage image) {
        return done(new ImageEdit(image).links(links).build());
    }

    static Decision invalid(ClusterImage image, String message) {
        return Decision.rejected(image, Errors.INVALID_REQUEST, message);
    }
}

package io.moldau.metadata.link.command;

import static io.moldau.metadata.link.command.LinkEdits.invalid;
import static io.moldau.metadata.link.command.LinkEdits.put;

import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.Outcome;
import io.moldau.metadata.TopicImage;
import io.moldau.metadata.decision.Decision;
import io.moldau.metadata.link.Pairs;
import io.moldau.proto.link.CreateLink;
import io.moldau.proto.link.Link;
import io.moldau.proto.link.Pair;
import io.moldau.proto.link.PairRole;
import java.util.Comparator;
import java.util.Objects;
import org.apache.kafka.common.internals.Topic;
import org.jspecify.annotations.NullMarked;

/// Stores a new pair in one of its clusters. A repeated command, which knows the peer's state,
/// replaces only the settings.
@NullMarked
record PairCreation(String name, CreateLink command, ClusterImage image) {
    Decision decide() {
        var existing = image.links().link(name);
        if (existing != null && existing.hasPair() && !Pairs.is(existing, role())) {
            return invalid(
                    image,
                    "The cluster is part of the pair %1$s in the role %2$s; 'moldau link status %1$s' shows the next step."
                            .formatted(name, existing.getPair().getOwn().getRole()));
        }
        if (existing != null && existing.hasPair() && !isSame(existing)) {
            return invalid(
                    image,
                    "The pair %s now has other clusters. To add the cluster that -b names again, delete its link and its topics first."
                            .formatted(name));
        }
        var other =
                image.links().links().values().stream()
                        .filter(link -> !isSame(link))
                        .map(Link::getName)
                        .min(Comparator.naturalOrder());
        if (other.isPresent()) {
            return invalid(
                    image,
                    "The cluster has the link %s, but a primary or standby can have no other link: finish or delete it first."
                            .formatted(other.get()));
        }
        if (existing != null && existing.hasPair()) {
            return command.getPair().hasPeer()
                    ? put(existing.toBuilder().setSettings(command.getSettings()), image)
                    : replaceStandby(existing);
        }
        return role() == PairRole.PRIMARY ? put(newPrimary(), image) : createStandby();
    }

    private PairRole role() {
        return command.getPair().getOwn().getRole();
    }

    private boolean isSame(Link link) {
        return link.getName().equals(name)
                && (link.getSourceClusterId().equals(command.getSourceClusterId())
                        || (role() == PairRole.PRIMARY && !command.getPair().hasPeer()))
                && (link.hasPair()
                        ? isSamePair(link)
                        : role() == PairRole.STANDBY && !link.hasCutover());
    }

    private boolean isSamePair(Link link) {
        return link.getPair().getOwn().getPairId().equals(command.getPair().getOwn().getPairId());
    }

    /// The primary keeps its producer IDs and schema IDs, and the standby takes others.
    private Link.Builder newPrimary() {
        return Link.newBuilder()
                .setName(name)
                .setSettings(command.getSettings())
                .setSourceClusterId(command.getSourceClusterId())
                .setPromoted(true)
                .setPair(command.getPair());
    }

    /// The pair keeps its ID and epoch, so that a former primary is still fenced when it returns.
    private Decision replaceStandby(Link link) {
        if (role() != PairRole.PRIMARY || link.getPair().hasHandover()) {
            return invalid(image, "The role of the cluster is changing; repeat the command.");
        }
        var replaced = newPrimary();
        if (link.hasPromotion()) {
            replaced.setPromotion(link.getPromotion()); // It fences the earlier producers.
        }
        var links = image.links().withoutLink(name);
        return put(
                links.with(
                        replaced.setCutoverId(link.getCutoverId() + 1)
                                .setPair(
                                        Pair.newBuilder()
                                                .setOwn(link.getPair().getOwn())
                                                .setSharedProducerIdEnd(
                                                        command.getPair().getSharedProducerIdEnd())
                                                .setSinceMs(link.getPair().getSinceMs()))
                                .build()),
                image);
    }

    private Decision createStandby() {
        var own =
                image.topics().stream()
                        .map(TopicImage::name)
                        .filter(topic -> !Topic.isInternal(topic) && !image.links().isCopy(topic))
                        .min(Comparator.naturalOrder());
        if (own.isPresent()) {
            return invalid(
                    image,
                    "A standby has only the topics of its primary, but this cluster has topics of its own, such as %s. Delete them, or use an empty cluster."
                            .formatted(own.get()));
        }
        var linked =
                image.links().link(name) == null
                        ? LinkCreation.create(name, command, image)
                        : Decision.done(image);
        if (linked.outcome() instanceof Outcome.Rejected) {
            return linked;
        }
        var link = Objects.requireNonNull(linked.image().links().link(name));
        return put(
                link.toBuilder()
                        .setSettings(command.getSettings())
                        .setPromoted(false)
                        .setPair(command.getPair()),
                PairDemotion.endTransactionsAndGroups(
                        linked.image(), command.getPair().getSinceMs()));
    }
}

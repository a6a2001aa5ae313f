package io.moldau.metadata.link.command;

import static io.moldau.metadata.decision.Decision.done;
import static io.moldau.metadata.link.command.LinkEdits.put;

import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.ImageEdit;
import io.moldau.metadata.decision.Decision;
import io.moldau.metadata.link.Links;
import io.moldau.proto.link.AdoptTopics;
import io.moldau.proto.link.Link;
import io.moldau.proto.link.LinkedTopic;
import io.moldau.proto.link.LinkedTopic.State;
import io.moldau.proto.link.PairRole;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.internals.Topic;
import org.jspecify.annotations.NullMarked;

/// Changes all topics of a cluster together with its role in a pair.
@NullMarked
final class PairTopics {
    /// Small enough that hundreds of promotions stay in one range of `ForeignEpochs`.
    private static final int PROMOTION_LEADER_EPOCHS = 100;

    private PairTopics() {}

    /// Opens the copies for writes.
    static Decision open(Link.Builder link, ClusterImage image) {
        return LinkedTopicDecisions.promoteAll(
                CutDecisions.withoutCut(link), copiesOf(link, image), true, image);
    }

    /// Starts a new leader epoch, so that no batch that is being copied is appended later.
    ///
    /// It is far above the epochs that the former primary may still reach. A consumer that has read
    /// lost records then finds out (KIP-320), and does not skip the new ones at their offsets.
    static Decision stopCopying(Link.Builder link, ClusterImage image) {
        var edit = new ImageEdit(image);
        copiesOf(link, image)
                .forEach(topic ->
                        LinkedTopicDecisions.startEpoch(
                                LinkedTopicDecisions.localOf(topic, image),
                                PROMOTION_LEADER_EPOCHS,
                                edit));
        return done(edit.links(image.links().with(link.build())).build());
    }

    /// Makes every topic a copy. One that was created in this cluster has no source until it is
    /// adopted.
    static Decision close(Link.Builder link, ClusterImage image) {
        var before = image.links();
        var links =
                new Links(
                                before.links(),
                                Links.EMPTY.topics(),
                                before.earlyProducerIdEnd(),
                                before.rewinds())
                        .with(
                                CutDecisions.afterDemotion(link)
                                        .setPromoted(false)
                                        .setPaused(false)
                                        .build());
        for (var topic : image.topics()) {
            if (!Topic.isInternal(topic.name())) {
                var earlier = before.topic(topic.name());
                var copy =
                        LinkedTopic.newBuilder()
                                .setName(topic.name())
                                .setLink(link.getName())
                                .setTopicId(topic.id().toString())
                                .setSourceTopicId(earlier == null ? "" : earlier.getSourceTopicId())
                                .putAllDefaultOverrides(
                                        earlier == null
                                                ? Map.of()
                                                : earlier.getDefaultOverridesMap())
                                .setState(State.COPYING)
                                .putAllCuts(CutDecisions.atLogEnds(topic.partitions().size()));
                if (earlier != null
                        && earlier.getState() == State.PROMOTED
                        && earlier.hasOpened()
                        && link.getPair().getOwn().getRole() == PairRole.REJOINING) {
                    copy.setOpened(earlier.getOpened());
                }
                links = links.with(copy.build());
            }
        }
        return put(links, TransactionalIds.forget(image));
    }

    static Decision adopt(Link link, AdoptTopics command, ClusterImage image) {
        var links = image.links();
        for (var entry : command.getSourceTopicIdsMap().entrySet()) {
            var topic = LinkedTopicDecisions.find(entry.getKey(), image);
            if (topic != null && Links.isCopy(topic) && topic.getLink().equals(link.getName())) {
                links = links.with(topic.toBuilder().setSourceTopicId(entry.getValue()).build());
            }
        }
        return put(links, image);
    }

    private static List<LinkedTopic> copiesOf(Link.Builder link, ClusterImage image) {
        return image.links().topicsOf(link.getName()).stream().filter(Links::isCopy).toList();
    }
}

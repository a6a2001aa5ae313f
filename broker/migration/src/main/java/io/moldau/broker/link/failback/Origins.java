package io.moldau.broker.link.failback;

import io.moldau.broker.link.common.LinkContext;
import io.moldau.broker.link.common.LinkException;
import io.moldau.metadata.link.Pairs;
import io.moldau.proto.link.LinkedTopic;
import io.moldau.proto.link.PairRole;
import io.moldau.proto.link.TopicOrigins;
import org.apache.kafka.common.internals.Topic;
import org.jspecify.annotations.NullMarked;

/// Describes from where the topics of this cluster were copied, and how far.
@NullMarked
public final class Origins {
    private Origins() {}

    public static TopicOrigins of(LinkContext link) throws LinkException {
        var current = link.requireLink();
        var image = link.image();
        var origins =
                TopicOrigins.newBuilder().setCopiedEpochEnd(current.getPair().getCopiedEpochEnd());
        for (var topic : image.topics()) {
            if (Topic.isInternal(topic.name())) {
                continue;
            }
            var origin =
                    origins.addTopicsBuilder()
                            .setName(topic.name())
                            .setTopicId(topic.id().toString())
                            .setPartitionCount(topic.partitions().size());
            var linked = image.links().topic(topic.name());
            if (linked != null && linked.getTopicId().equals(origin.getTopicId())) {
                origin.setSourceTopicId(linked.getSourceTopicId());
                // A standby has copied beyond the promotion that its last failback has kept.
                if (linked.hasOpened()
                        && (linked.getState() == LinkedTopic.State.PROMOTED
                                || Pairs.is(current, PairRole.REJOINING))) {
                    origin.setOpened(linked.getOpened());
                }
            }
        }
        for (var rewind : image.links().rewinds().all()) {
            if (!rewind.getTask().getCopiesAgain() && SavedBatches.exist(rewind, image)) {
                origins.addSaved(SavedBatches.probeOf(rewind));
            }
        }
        return origins.build();
    }
}

package io.moldau.metadata.link.command;

import static io.moldau.metadata.decision.Decision.done;
import static io.moldau.metadata.link.command.LinkEdits.invalid;
import static io.moldau.metadata.link.command.LinkEdits.put;

import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.decision.Decision;
import io.moldau.metadata.link.Pairs;
import io.moldau.proto.link.Failback;
import io.moldau.proto.link.Link;
import io.moldau.proto.link.LinkedTopic;
import io.moldau.proto.link.PairRole;
import io.moldau.proto.link.RecordCopyEnds;
import java.util.HashMap;
import org.jspecify.annotations.NullMarked;

/// Stores the progress of a failback, and what a later one needs; see `failback.proto`.
@NullMarked
final class FailbackDecisions {
    private FailbackDecisions() {}

    /// A phase that has already begun is not stored again, so the first plan is the one reported.
    static Decision advance(Link link, Failback next, ClusterImage image) {
        var pair = link.getPair();
        long epoch = pair.getOwn().getEpoch();
        if (pair.hasFailback()
                && pair.getFailback().getEpoch() == epoch
                && pair.getFailback().getPhaseValue() >= next.getPhaseValue()) {
            return done(image);
        }
        var role =
                switch (next.getPhase()) {
                    case REQUESTED -> PairRole.FENCED;
                    case SAVING, SAVED -> PairRole.REJOINING;
                    case COMPLETE -> PairRole.STANDBY;
                    case UNRECOGNIZED -> PairRole.UNRECOGNIZED;
                };
        if (!Pairs.is(link, role)) {
            return invalid(image, "The role of the cluster has changed.");
        }
        var advanced = link.toBuilder();
        advanced.getPairBuilder().setFailback(next.toBuilder().setEpoch(epoch));
        return put(advanced, image);
    }

    static Decision recordEnds(RecordCopyEnds command, ClusterImage image) {
        var changed = new HashMap<String, LinkedTopic.Builder>();
        for (var entry : command.getEntriesList()) {
            var topic = LinkedTopicDecisions.find(entry.getTopicId(), image);
            if (topic != null
                    && topic.getState() == LinkedTopic.State.PROMOTED
                    && entry.getPartition() < topic.getOpened().getPartitionCount()
                    && !topic.getOpened().containsEnds(entry.getPartition())) {
                changed.computeIfAbsent(topic.getName(), _ -> topic.toBuilder())
                        .getOpenedBuilder()
                        .putEnds(entry.getPartition(), entry.getEnd());
            }
        }
        var links = image.links();
        for (var topic : changed.values()) {
            links = links.with(topic.build());
        }
        return put(links, image);
    }
}

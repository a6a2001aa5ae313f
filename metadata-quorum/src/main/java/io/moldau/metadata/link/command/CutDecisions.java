package io.moldau.metadata.link.command;

import static io.moldau.metadata.decision.Decision.done;
import static io.moldau.metadata.link.command.LinkEdits.invalid;
import static io.moldau.metadata.link.command.LinkEdits.put;

import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.ImageEdit;
import io.moldau.metadata.decision.Decision;
import io.moldau.metadata.link.Cuts;
import io.moldau.metadata.link.Links;
import io.moldau.metadata.link.Pairs;
import io.moldau.metadata.share.ShareGroupCopies;
import io.moldau.metadata.share.ShareGroupImage;
import io.moldau.proto.link.CutPart;
import io.moldau.proto.link.Link;
import io.moldau.proto.link.LinkedTopic;
import io.moldau.proto.link.PairRole;
import io.moldau.proto.link.PartitionCut;
import io.moldau.proto.link.ShareGroupCopy;
import io.moldau.proto.link.StoreCut;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.NullMarked;

/// Stores the cuts of a standby. `StandbyOffsets` applies their committed offsets in the same step.
@NullMarked
final class CutDecisions {
    private CutDecisions() {}

    static Decision store(Link link, StoreCut command, ClusterImage image) {
        if (!Pairs.is(link, PairRole.STANDBY)
                || command.getPreviousId() != link.getCut().getId()
                || (command.getIndex() != 0 && command.getIndex() != link.getStagedCutCount())) {
            return invalid(image, "The role of the cluster or its last cut has changed.");
        }
        var changed = link.toBuilder();
        if (command.getIndex() == 0) {
            changed.clearStagedCut();
        }
        changed.addStagedCut(command.getPart());
        if (!command.hasCut()) {
            return put(changed, image);
        }
        var parts = List.copyOf(changed.getStagedCutList());
        var cut = command.getCut().toBuilder().setId(link.getCut().getId() + 1);
        var edit = new ImageEdit(image);
        var links = image.links();
        for (var part : parts) {
            cut.addAllProducers(part.getProducersList());
            links = withPartitions(part, links, image);
            part.getDeletedGroupsList().forEach(edit::removeGroup);
            part.getShareGroupsList().forEach(group -> storeShareGroup(group, edit));
        }
        changed.setCut(cut).clearStagedCut().clearCutProblem();
        return done(edit.links(links.with(changed.build())).build());
    }

    private static Links withPartitions(CutPart part, Links before, ClusterImage image) {
        var links = before;
        for (var each : part.getPartitionsList()) {
            var name = image.topicName(Uuid.fromString(each.getTopicId()));
            var topic = name == null ? null : links.topic(name);
            if (topic != null) {
                links = links.with(topic.toBuilder().putAllCuts(each.getCutsMap()).build());
            }
        }
        return links;
    }

    private static void storeShareGroup(ShareGroupCopy copy, ImageEdit edit) {
        var group = edit.shareGroups().group(copy.getGroup());
        if (group == null) {
            edit.removeGroup(copy.getGroup());
            group = ShareGroupImage.empty(copy.getGroup());
        }
        for (var topicId : copy.getDeletedTopicIdsList()) {
            group = group.withoutTopic(Uuid.fromString(topicId));
        }
        long stateEpoch = edit.shareGroups().lastStateEpoch() + 1;
        for (var each : copy.getPartitionsList()) {
            var topic = edit.topic(Uuid.fromString(each.getTopicId()));
            if (topic != null && topic.hasPartition(each.getPartition())) {
                var state = ShareGroupCopies.stateOf(each, stateEpoch);
                group = group.with(topic.id(), each.getPartition(), state);
            }
        }
        edit.shareGroups(edit.shareGroups().with(group).withLastStateEpoch(stateEpoch));
    }

    static Decision request(Link link, ClusterImage image) {
        return Pairs.is(link, PairRole.STANDBY)
                ? put(link.toBuilder().setCutRequests(link.getCutRequests() + 1), image)
                : invalid(image, "The cluster is not a standby.");
    }

    /// Forgets the cut of a cluster that stops copying, or copies from other offsets.
    static Link.Builder withoutCut(Link.Builder link) {
        return link.clearCut().clearStagedCut().clearCutProblem().clearCutRequests();
    }

    /// Sets the cut of a former primary. One that has handed over has no open transaction, so its
    /// whole state is a cut. One that rejoins has none.
    static Link.Builder afterDemotion(Link.Builder link) {
        withoutCut(link).clearPromotion();
        if (link.getPair().getOwn().getRole() == PairRole.STANDBY) {
            link.getCutBuilder().setTimeMs(link.getPair().getSinceMs());
        }
        return link;
    }

    /// Cuts the partitions of a former primary at the ends of their logs.
    static Map<Integer, PartitionCut> atLogEnds(int partitionCount) {
        var cuts = new TreeMap<Integer, PartitionCut>();
        for (int i = 0; i < partitionCount; i++) {
            cuts.put(i, Cuts.AT_LOG_END);
        }
        return cuts;
    }

    static LinkedTopic withLogEnd(LinkedTopic topic, int partition, long endOffset) {
        var cut = PartitionCut.newBuilder().setOffset(endOffset).setStableOffset(endOffset);
        return topic.toBuilder().putCuts(partition, cut.build()).build();
    }
}

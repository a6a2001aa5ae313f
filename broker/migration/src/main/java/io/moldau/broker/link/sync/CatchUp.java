package io.moldau.broker.link.sync;

import static io.moldau.broker.text.NameLists.summary;

import io.moldau.broker.link.client.SourceConfig;
import io.moldau.broker.link.common.LinkContext;
import io.moldau.broker.link.common.LinkException;
import io.moldau.broker.link.common.Signal;
import io.moldau.broker.link.cut.CutWait;
import io.moldau.broker.link.peer.PeerClient;
import io.moldau.broker.link.report.LinkProgress;
import io.moldau.broker.link.source.SourceCluster;
import io.moldau.broker.link.source.SourceGroups;
import io.moldau.metadata.link.Links;
import io.moldau.metadata.link.Pairs;
import io.moldau.proto.link.DescribeRequest;
import io.moldau.proto.link.Link;
import io.moldau.proto.link.LinkRequest;
import io.moldau.proto.link.LinkedTopic;
import io.moldau.proto.link.PairRole;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.NullMarked;

/// Waits until a link has copied the records and the positions of groups that its source has now.
/// The link's reports cannot show that: they are seconds old, and cover only records. Blocks.
@NullMarked
public final class CatchUp {
    /// Leaves time for the requests to the source within the timeout of the command's request.
    private static final long WAIT_MS_MAX = 35_000;

    private static final long RECORDS_BACKOFF_MS = 50;
    private static final long GROUPS_BACKOFF_MS = 500;
    private static final String PROBLEM = "a problem to be resolved: ";

    /// Within the timeout of a request between the clusters.
    private static final long PEER_WAIT_MS_MAX = 10_000;

    private final LinkContext link;
    private final long endMs;
    private final Signal backoff = new Signal();

    private CatchUp(LinkContext link, long waitMs) {
        this.link = link;
        this.endMs = link.nowMs() + waitMs;
    }

    /// Returns what is still missing after some time, or an empty string. A primary asks its
    /// standby.
    ///
    /// @param isForPeer true if the other cluster of the pair asks
    public static String await(LinkContext link, boolean isForPeer) throws LinkException {
        var current = link.requireLink();
        if (Pairs.is(current, PairRole.PRIMARY) && !isForPeer) {
            return askStandby(current, new SourceConfig(link.name(), current.getSettings()));
        }
        var missing = awaitCopies(link, isForPeer ? PEER_WAIT_MS_MAX : WAIT_MS_MAX);
        if (!missing.isEmpty() || !current.hasPair()) {
            return missing;
        }
        var after = link.requireLink();
        if (Pairs.isFailingBack(after)) {
            return "the end of the failback";
        }
        var problems = LinkProgress.of(after, link.image(), link.clock().wallMs()).problems();
        return problems.isEmpty() ? "" : PROBLEM + problems.getFirst();
    }

    /// Returns the records or offsets that are still missing after some time, or an empty string.
    public static String awaitCopies(LinkContext link) throws LinkException {
        return awaitCopies(link, WAIT_MS_MAX);
    }

    private static String awaitCopies(LinkContext link, long waitMs) throws LinkException {
        var current = link.requireLink();
        var config = new SourceConfig(link.name(), current.getSettings());
        if (!Pairs.mayCopy(current) || (current.hasPair() && current.hasCutover())) {
            return "the change of roles";
        }
        var catchUp = new CatchUp(link, waitMs);
        if (!current.hasPair() && catchUp.copies().isEmpty()) {
            return "";
        }
        try {
            // Unlike the admin client, this fails at once if the source is unreachable.
            var _ = SourceCheck.clusterIdOf(config);
            try (var source = new SourceCluster(config)) {
                if (current.hasPair()) {
                    return catchUp.awaitStandby(source);
                }
                var records = catchUp.awaitRecords(source);
                return records.isEmpty() ? catchUp.awaitGroups(source) : records;
            }
        } catch (LinkException e) {
            return PROBLEM + e.getMessage();
        }
    }

    private static String askStandby(Link current, SourceConfig config) {
        var describe =
                DescribeRequest.newBuilder()
                        .setAwaitsCopies(true)
                        .setFromPeer(true)
                        .setWithoutTopics(true);
        try (var peer = new PeerClient(config)) {
            var response =
                    peer.send(
                            LinkRequest.newBuilder()
                                    .setLink(current.getName())
                                    .setDescribe(describe));
            var expected = current.getPair().getOwn().toBuilder().setRole(PairRole.STANDBY).build();
            return response.getLinks(0).getPair().getOwn().equals(expected)
                    ? response.getWaitingFor()
                    : "the other cluster to become the standby";
        } catch (LinkException e) {
            return PROBLEM + e.getMessage();
        }
    }

    /// The controller copies the state before a requested cut, and may find new partitions then.
    private String awaitStandby(SourceCluster source) throws LinkException {
        var awaited = link.partitionsOf(copies());
        var missing = awaitRecords(source);
        if (missing.isEmpty()) {
            missing = CutWait.await(link, endMs - link.nowMs());
        }
        if (missing.isEmpty() && !awaited.equals(link.partitionsOf(copies()))) {
            missing = awaitRecords(source);
        }
        return missing;
    }

    private List<LinkedTopic> copies() {
        return link.topics().stream().filter(CatchUp::isCopying).toList();
    }

    private static boolean isCopying(LinkedTopic topic) {
        return topic.getState() == LinkedTopic.State.COPYING;
    }

    private boolean mayWait() {
        var current = link.link();
        return current != null && !current.getPaused() && link.nowMs() - endMs < 0;
    }

    private String awaitRecords(SourceCluster source) throws LinkException {
        var ends = source.endOffsets(link.partitionsOf(copies()), IsolationLevel.READ_UNCOMMITTED);
        while (true) {
            ends.entrySet().removeIf(end -> !isBehind(end.getKey(), end.getValue()));
            if (ends.isEmpty()) {
                return "";
            }
            if (!mayWait()) {
                return "the records of "
                        + summary(ends.keySet().stream().map(Object::toString).sorted().toList());
            }
            backoff.await(RECORDS_BACKOFF_MS);
        }
    }

    private boolean isBehind(TopicPartition partition, long end) {
        var topic = link.image().links().topic(partition.topic());
        if (topic == null || !isCopying(topic)) {
            return false;
        }
        var progress = Links.progressOf(topic, partition.partition());
        return !progress.getKnown()
                || Math.max(progress.getCopiedOffset(), progress.getStartOffset()) < end;
    }

    /// Must follow [#awaitRecords], because a position is limited to the copied records.
    private String awaitGroups(SourceCluster source) throws LinkException {
        var awaited = uncopiedOffsets(source);
        while (!awaited.isEmpty() && mayWait()) {
            backoff.await(GROUPS_BACKOFF_MS);
            var current = uncopiedOffsets(source);
            awaited.values()
                    .removeIf(first -> {
                        var latest = current.get(first.key());
                        return latest == null || latest.hasReached(first);
                    });
        }
        var groups = new TreeSet<String>();
        awaited.keySet().forEach(key -> groups.add(key.group()));
        return groups.isEmpty() ? "" : "the offsets of the groups " + summary(groups);
    }

    private Map<UncopiedOffset.Key, UncopiedOffset> uncopiedOffsets(SourceCluster source)
            throws LinkException {
        var topics = copies();
        var offsets = new HashMap<UncopiedOffset.Key, UncopiedOffset>();
        new OffsetSync(link, source, topics, false)
                .uncopied(SourceGroups.read(link, source, topics, false))
                .forEach(offset -> offsets.put(offset.key(), offset));
        return offsets;
    }
}

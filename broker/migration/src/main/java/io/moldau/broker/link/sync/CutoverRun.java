package io.moldau.broker.link.sync;

import io.moldau.broker.link.common.LinkContext;
import io.moldau.broker.link.common.LinkException;
import io.moldau.broker.link.common.LocalGroups;
import io.moldau.broker.link.compare.ClusterComparison;
import io.moldau.broker.link.report.CopyDefects;
import io.moldau.broker.link.source.SourceCluster;
import io.moldau.broker.link.source.SourceGroups;
import io.moldau.metadata.link.Links;
import io.moldau.proto.link.Comparison;
import io.moldau.proto.link.Link;
import io.moldau.proto.link.LinkedTopic;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicPartition;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// One controller's attempt at a cutover. Each [#step] checks all conditions again, so a new
/// controller starts over. One command completes the cutover; until then no topic has changed.
final class CutoverRun {
    private static final Logger LOGGER = LoggerFactory.getLogger(CutoverRun.class);
    private static final long TOPIC_SYNC_INTERVAL_MS = 2_000;

    private static final String WRITES_TO_STOP = "the writes to the source to stop";
    private static final String LOCKED_OUT =
            "the link lost its access to the fenced topics, as happens with allow.everyone.if.no.acl.found=true. In the source, allow its user Read and DescribeConfigs on them, and their other clients what they need. "
                    + FenceCheck.ALTERNATIVE;

    private final LinkContext link;
    private final TopicSync topicSync;
    private final CutoverConditions conditions;
    private final Set<String> fenced = new HashSet<>();
    private Map<TopicPartition, Long> ends = Map.of();
    private long endsSinceMs;
    private Collection<String> lastWritten = List.of();
    private long nextTopicSyncMs;

    CutoverRun(LinkContext link, TopicSync topicSync, int id) {
        this.link = link;
        this.topicSync = topicSync;
        this.conditions = new CutoverConditions(link, id, "the source to respond");
        this.nextTopicSyncMs = link.nowMs();
    }

    /// Describes the condition that the last step found unmet.
    String waitingFor() {
        return conditions.waitingFor();
    }

    /// Ends the cutover if it can complete, has failed or has timed out.
    void step(SourceCluster source, Link current) throws LinkException {
        var failure = conditions.failure(current);
        if (failure != null) {
            rollBack(source, current, failure);
        } else if (conditions.mayCompare()
                && isOnlyWriter(current)
                && (current.getCutover().getToSource() || tryFence(source, current))) {
            try {
                if (link.nowMs() - nextTopicSyncMs >= 0) {
                    SourceFence.repair(link, source);
                    topicSync.run(source, current);
                    nextTopicSyncMs = link.nowMs() + TOPIC_SYNC_INTERVAL_MS;
                }
                if (current.getCutover().getToSource()) {
                    tryReturn(source, current);
                } else {
                    tryPromote(source, current);
                }
            } catch (LinkException e) {
                if (!fenced.isEmpty() && FenceCheck.isLockedOut(source, fenced)) {
                    rollBack(source, current, LOCKED_OUT);
                } else {
                    conditions.waitFor("a problem to be resolved: " + e.getMessage(), List.of());
                }
            }
        }
    }

    /// No other node can begin a write during this controller's role.
    private boolean isOnlyWriter(Link current) throws LinkException {
        var writers = Links.writersAwaitedBy(current.getCutover(), link.requireLink());
        if (!writers.isEmpty()) {
            conditions.waitFor(
                    "node %s to end its write to the source".formatted(writers.getFirst()),
                    List.of());
        }
        return writers.isEmpty();
    }

    private boolean tryFence(SourceCluster source, Link current) throws LinkException {
        var unfenced = unfenced(current);
        try {
            if (!unfenced.isEmpty()) {
                SourceFence.create(link, source, unfenced);
                unfenced.forEach(topic -> fenced.add(topic.getName()));
            }
            return true;
        } catch (LinkException e) {
            rollBack(source, current, e.getMessage() + ". " + FenceCheck.ALTERNATIVE);
            return false;
        }
    }

    private List<LinkedTopic> unfenced(Link current) {
        return conditions.topicsOf(current).stream()
                .filter(topic ->
                        current.getCutover().getFenceSource() && !fenced.contains(topic.getName()))
                .toList();
    }

    private void tryPromote(SourceCluster source, Link current) throws LinkException {

        if (!isSourceUnchanged(source, current)) {
            return;
        }
        var stable = source.endOffsets(ends.keySet(), IsolationLevel.READ_COMMITTED);
        if (!conditions.holdsForAll(
                        CutoverConditions.TRANSACTIONS_TO_END,
                        ends.keySet(),
                        each -> ends.get(each).equals(stable.get(each)))
                || !conditions.isCopied(ends)) {
            return;
        }
        if (link.nowMs() - endsSinceMs < current.getCutover().getIdleMs()) {
            conditions.waitFor(WRITES_TO_STOP, lastWritten);
            return;
        }
        if (!conditions.hasAllTopics(current, topicSync.run(source, current).skipped().keySet())) {
            return;
        }
        var notices = new ArrayList<>(AccessSync.run(link, source).notices());
        var topics = conditions.topicsOf(current);
        // One reading serves both, so a consumer that still commits in the source is no difference.
        var groups = SourceGroups.read(link, source, topics, true);
        notices.addAll(new OffsetSync(link, source, topics, true).copyFromSource(groups));
        notices.addAll(CopyDefects.describe(topics));
        notices.add(
                current.getCutover().getFenceSource()
                        ? "The source now denies writes to the promoted topics, except to its super users."
                        : "The source still accepts writes to the promoted topics, and they are never copied.");
        var comparison =
                ClusterComparison.forCutover(link, source, current.getCutover(), topics, groups);
        if (isSourceUnchanged(source, current)
                && conditions.isCopied(ends)
                && unfenced(current).isEmpty()
                && conditions.passes(comparison)) {
            complete(ends.keySet(), notices, comparison);
        }
    }

    private boolean isSourceUnchanged(SourceCluster source, Link current) throws LinkException {
        var before = ends;
        ends = source.endOffsets(conditions.partitionsOf(current), IsolationLevel.READ_UNCOMMITTED);
        boolean isUnchanged =
                conditions.holdsForAll(
                        WRITES_TO_STOP,
                        ends.keySet(),
                        each -> ends.get(each).equals(before.get(each)));
        if (!isUnchanged) {
            endsSinceMs = link.nowMs();
            lastWritten = conditions.waitingTopics();
        }
        return isUnchanged;
    }

    /// The partitions reject writes from the start of the cutover, so an end offset that was read
    /// after that and has no open transaction below it is final.
    private void tryReturn(SourceCluster source, Link current) throws LinkException {

        SourceFence.removeObsolete(link, source);
        var partitions = conditions.partitionsOf(current);
        if (conditions.holdsForAll(
                "the open transactions to end and the remaining records to be written back",
                partitions,
                each -> conditions.isAt(each, conditions.progressOf(each).getEndOffset()))) {
            var topics = conditions.topicsOf(current);
            var pending = new LocalGroups(link, topics).withPendingOffsets();
            if (!pending.isEmpty()) {
                conditions.waitFor("the open transactions with offsets of groups to end", pending);
                return;
            }
            var notices = new OffsetSync(link, source, topics, true).copyToSource();
            var groups = SourceGroups.read(link, source, topics, false);
            var comparison =
                    ClusterComparison.forCutover(
                            link, source, current.getCutover(), topics, groups);
            if (conditions.passes(comparison)) {
                complete(partitions, notices, comparison);
            }
        }
    }

    private void complete(
            Collection<TopicPartition> partitions, List<String> notices, Comparison comparison)
            throws LinkException {
        conditions.complete(partitions, conditions.resultWith(comparison).addAllNotices(notices));
        LOGGER.atInfo()
                .addKeyValue("link", link.name())
                .addKeyValue(
                        "topics", partitions.stream().map(TopicPartition::topic).distinct().count())
                .log("cutover completed");
    }

    /// If the fence cannot be removed now, the link's next synchronization tries again.
    private void rollBack(SourceCluster source, Link current, String reason) throws LinkException {
        // Another controller may have completed the cutover, which must keep its ACLs.
        link.awaitCurrentImage();
        if (!conditions.isInProgress()) {
            return;
        }
        var result = conditions.failedResult(reason);
        try {
            SourceFence.remove(link, source, () -> fencedTopics(current));
        } catch (LinkException e) {
            result.addNotices(
                    "The source may still deny writes, and the link keeps trying to allow them (%s)."
                            .formatted(e.getMessage()));
        }
        conditions.rollBack(result);
    }

    /// Returns none once this cutover has ended, because a later one may have fenced them.
    private List<String> fencedTopics(Link current) {
        var names =
                conditions.topicsOf(current).stream()
                        .filter(LinkedTopic::getFenced)
                        .map(LinkedTopic::getName)
                        .toList();
        return conditions.isInProgress() ? names : List.of();
    }
}

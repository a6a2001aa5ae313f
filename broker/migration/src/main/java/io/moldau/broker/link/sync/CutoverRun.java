package io.moldau.broker.link.sync;

import static io.moldau.broker.text.NameLists.summary;

import io.moldau.broker.link.common.LinkContext;
import io.moldau.broker.link.common.LinkException;
import io.moldau.broker.link.common.LocalGroups;
import io.moldau.broker.link.compare.ClusterComparison;
import io.moldau.broker.link.report.Acceptance;
import io.moldau.broker.link.report.Comparisons;
import io.moldau.broker.link.report.CopyDefects;
import io.moldau.broker.link.source.SourceCluster;
import io.moldau.broker.link.source.SourceGroups;
import io.moldau.metadata.link.Links;
import io.moldau.proto.link.Comparison;
import io.moldau.proto.link.CutoverResult;
import io.moldau.proto.link.EndCutover;
import io.moldau.proto.link.Link;
import io.moldau.proto.link.LinkChange;
import io.moldau.proto.link.LinkedTopic;
import io.moldau.proto.link.Progress;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// One controller's attempt at a cutover. Each [#step] checks all conditions again, so a new
/// controller starts over. One command completes the cutover; until then no topic has changed.
final class CutoverRun {
    private static final Logger LOGGER = LoggerFactory.getLogger(CutoverRun.class);
    private static final long TOPIC_SYNC_INTERVAL_MS = 2_000;

    /// A difference must last this long, because a change of the source may be on its way.
    private static final long DIFFERENCE_MS_MIN = 1_000;

    private static final long COMPARISON_INTERVAL_MS = 250;

    private static final String TRANSACTIONS_TO_END = "the open transactions in the source to end";
    private static final String HANGING_ADVICE =
            ". If one outlasts its timeout, find it with 'kafka-transactions find-hanging'; before you abort it, check whether it committed in other partitions";
    private static final String WRITES_TO_STOP = "the writes to the source to stop";
    private static final String LOCKED_OUT =
            "the link lost its access to the fenced topics, as happens with allow.everyone.if.no.acl.found=true. In the source, allow its user Read and DescribeConfigs on them, and their other clients what they need. "
                    + FenceCheck.ALTERNATIVE;

    private final LinkContext link;
    private final TopicSync topicSync;
    private final int id;
    private final Set<String> fenced = new HashSet<>();
    private Map<TopicPartition, Long> ends = Map.of();
    private long endsSinceMs;
    private Collection<String> lastWritten = List.of();
    private long nextTopicSyncMs;
    private String waitingFor = "the source to respond";
    private Collection<String> waitingTopics = List.of();

    /// The latest comparison, if it had obstacles and the cutover has waited for nothing else
    /// since.
    private @Nullable Comparison blocked;

    private long blockedSinceMs;
    private long comparedAtMs;

    CutoverRun(LinkContext link, TopicSync topicSync, int id) {
        this.link = link;
        this.topicSync = topicSync;
        this.id = id;
        this.nextTopicSyncMs = link.nowMs();
    }

    int id() {
        return id;
    }

    /// Describes the condition that the last step found unmet.
    String waitingFor() {
        return waitingFor;
    }

    /// Ends the cutover if it can complete, has failed or has timed out.
    void step(SourceCluster source, Link current) throws LinkException {
        var failed = topicsOf(current).stream().filter(topic -> !Links.isActive(topic)).toList();
        boolean hasTimedOut = link.clock().wallMs() >= current.getCutover().getDeadlineMs();
        if (!failed.isEmpty()) {
            var first = failed.getFirst();
            rollBack(
                    source,
                    current,
                    "%s has failed (%s)".formatted(first.getName(), first.getFailure()));
        } else if (blocked != null
                && (hasTimedOut || comparedAtMs - blockedSinceMs >= DIFFERENCE_MS_MIN)) {
            var accepted = Acceptance.of(current.getCutover());
            rollBack(source, current, Comparisons.describeObstacles(blocked, accepted));
        } else if (hasTimedOut) {
            var topics = waitingTopics.isEmpty() ? "" : " (%s)".formatted(summary(waitingTopics));
            var problem =
                    partitionsOf(current).stream()
                            .map(each -> progressOf(each).getProblem())
                            .filter(text -> !text.isEmpty())
                            .findFirst()
                            .map(text -> ": " + text)
                            .orElse(waitingFor.equals(TRANSACTIONS_TO_END) ? HANGING_ADVICE : "");
            rollBack(source, current, "it timed out waiting for " + waitingFor + topics + problem);
        } else if ((blocked == null || link.nowMs() - comparedAtMs >= COMPARISON_INTERVAL_MS)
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
                    waitFor("a problem to be resolved: " + e.getMessage(), List.of());
                }
            }
        }
    }

    private List<LinkedTopic> topicsOf(Link current) {
        return link.topics().stream().filter(topic -> Links.isInCutover(current, topic)).toList();
    }

    /// No other node can begin a write during this controller's role.
    private boolean isOnlyWriter(Link current) throws LinkException {
        var writers = Links.writersAwaitedBy(current.getCutover(), link.requireLink());
        if (!writers.isEmpty()) {
            waitFor(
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
        return topicsOf(current).stream()
                .filter(topic ->
                        current.getCutover().getFenceSource() && !fenced.contains(topic.getName()))
                .toList();
    }

    private void tryPromote(SourceCluster source, Link current) throws LinkException {

        if (!isSourceUnchanged(source, current)) {
            return;
        }
        var stable = source.endOffsets(ends.keySet(), IsolationLevel.READ_COMMITTED);
        if (!holdsForAll(
                        TRANSACTIONS_TO_END,
                        ends.keySet(),
                        each -> ends.get(each).equals(stable.get(each)))
                || !isCopied()) {
            return;
        }
        if (link.nowMs() - endsSinceMs < current.getCutover().getIdleMs()) {
            waitFor(WRITES_TO_STOP, lastWritten);
            return;
        }
        var skipped = new HashMap<>(topicSync.run(source, current).skipped());
        if (current.getCutover().getTopicsCount() > 0) {
            skipped.keySet().retainAll(current.getCutover().getTopicsList());
        }
        skipped.keySet().removeIf(Acceptance.of(current.getCutover())::coversMissingTopic);
        if (!skipped.isEmpty()) {
            waitFor("topics that the link cannot copy; see 'moldau link status'", skipped.keySet());
            return;
        }
        var notices = new ArrayList<>(AccessSync.run(link, source));
        var topics = topicsOf(current);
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
                && isCopied()
                && unfenced(current).isEmpty()
                && passes(comparison)) {
            complete(ends.keySet(), notices, comparison);
        }
    }

    private boolean isCopied() {
        return holdsForAll(
                "the remaining records to be copied",
                ends.keySet(),
                each -> isAt(each, ends.get(each)));
    }

    private boolean passes(Comparison comparison) {
        if (Comparisons.obstacles(comparison).isEmpty()) {
            blocked = null;
            return true;
        }
        comparedAtMs = link.nowMs();
        if (blocked == null) {
            waitFor("the clusters to be equal", List.of());
            blockedSinceMs = comparedAtMs;
        }
        blocked = comparison;
        return false;
    }

    private boolean isSourceUnchanged(SourceCluster source, Link current) throws LinkException {
        var before = ends;
        ends = source.endOffsets(partitionsOf(current), IsolationLevel.READ_UNCOMMITTED);
        boolean isUnchanged =
                holdsForAll(
                        WRITES_TO_STOP,
                        ends.keySet(),
                        each -> ends.get(each).equals(before.get(each)));
        if (!isUnchanged) {
            endsSinceMs = link.nowMs();
            lastWritten = waitingTopics;
        }
        return isUnchanged;
    }

    /// The partitions reject writes from the start of the cutover, so an end offset that was read
    /// after that and has no open transaction below it is final.
    private void tryReturn(SourceCluster source, Link current) throws LinkException {

        SourceFence.removeObsolete(link, source);
        var partitions = partitionsOf(current);
        if (holdsForAll(
                "the open transactions to end and the remaining records to be written back",
                partitions,
                each -> isAt(each, progressOf(each).getEndOffset()))) {
            var topics = topicsOf(current);
            var pending = new LocalGroups(link, topics).withPendingOffsets();
            if (!pending.isEmpty()) {
                waitFor("the open transactions with offsets of groups to end", pending);
                return;
            }
            var notices = new OffsetSync(link, source, topics, true).copyToSource();
            var groups = SourceGroups.read(link, source, topics, false);
            var comparison =
                    ClusterComparison.forCutover(
                            link, source, current.getCutover(), topics, groups);
            if (passes(comparison)) {
                complete(partitions, notices, comparison);
            }
        }
    }

    private List<TopicPartition> partitionsOf(Link current) {
        return link.partitionsOf(topicsOf(current));
    }

    private Progress progressOf(TopicPartition partition) {
        var topic = link.image().links().topic(partition.topic());
        return topic == null
                ? Progress.getDefaultInstance()
                : Links.progressOf(topic, partition.partition());
    }

    /// Returns true if the partition's leader has confirmed during this cutover that the copy ends
    /// at `offset`.
    private boolean isAt(TopicPartition partition, long offset) {
        var progress = progressOf(partition);
        return progress.getCutoverId() == id
                && progress.getProblem().isEmpty()
                && progress.getCopiedOffset() == offset;
    }

    private boolean holdsForAll(
            String condition,
            Collection<TopicPartition> partitions,
            Predicate<TopicPartition> isDone) {
        var topics = new TreeSet<String>();
        partitions.stream().filter(isDone.negate()).forEach(each -> topics.add(each.topic()));
        if (!topics.isEmpty()) {
            waitFor(condition, topics);
        }
        return topics.isEmpty();
    }

    private void waitFor(String condition, Collection<String> topics) {
        if (!condition.equals(waitingFor)) {
            LOGGER.atInfo()
                    .addKeyValue("link", link.name())
                    .addKeyValue("condition", condition)
                    .log("cutover is waiting");
        }
        waitingFor = condition;
        waitingTopics = topics;
        blocked = null;
    }

    private void complete(
            Collection<TopicPartition> partitions, List<String> notices, Comparison comparison)
            throws LinkException {
        var counts = new HashMap<String, Integer>();
        partitions.forEach(partition -> counts.merge(partition.topic(), 1, Integer::sum));
        end(
                EndCutover.newBuilder()
                        .setResult(resultWith(comparison).addAllNotices(notices))
                        .putAllPartitionCounts(counts));
        LOGGER.atInfo()
                .addKeyValue("link", link.name())
                .addKeyValue("topics", counts.size())
                .log("cutover completed");
    }

    /// If the fence cannot be removed now, the link's next synchronization tries again.
    private void rollBack(SourceCluster source, Link current, String reason) throws LinkException {
        // Another controller may have completed the cutover, which must keep its ACLs.
        link.awaitCurrentImage();
        if (!isInProgress()) {
            return;
        }
        var result = resultWith(blocked).setError(reason);
        try {
            SourceFence.remove(link, source, () -> fencedTopics(current));
        } catch (LinkException e) {
            result.addNotices(
                    "The source may still deny writes, and the link keeps trying to allow them (%s)."
                            .formatted(e.getMessage()));
        }
        end(EndCutover.newBuilder().setResult(result));
        LOGGER.atWarn()
                .addKeyValue("link", link.name())
                .addKeyValue("reason", reason)
                .log("cutover rolled back");
    }

    private boolean isInProgress() {
        var latest = link.link();
        return latest != null && latest.hasCutover() && latest.getCutoverId() == id;
    }

    /// Returns none once this cutover has ended, because a later one may have fenced them.
    private List<String> fencedTopics(Link current) {
        var names =
                topicsOf(current).stream()
                        .filter(LinkedTopic::getFenced)
                        .map(LinkedTopic::getName)
                        .toList();
        return isInProgress() ? names : List.of();
    }

    private CutoverResult.Builder resultWith(@Nullable Comparison comparison) {
        var result = CutoverResult.newBuilder().setCutoverId(id);
        return comparison != null ? result.setComparison(comparison) : result;
    }

    private void end(EndCutover.Builder command) throws LinkException {
        link.apply(LinkChange.newBuilder().setEndCutover(command));
    }
}

package io.moldau.broker.link.sync;

import static io.moldau.broker.text.NameLists.summary;

import io.moldau.broker.link.common.LinkContext;
import io.moldau.broker.link.common.LinkException;
import io.moldau.broker.link.report.Acceptance;
import io.moldau.broker.link.report.Comparisons;
import io.moldau.metadata.link.Links;
import io.moldau.proto.link.Comparison;
import io.moldau.proto.link.CutoverResult;
import io.moldau.proto.link.EndCutover;
import io.moldau.proto.link.Link;
import io.moldau.proto.link.LinkChange;
import io.moldau.proto.link.LinkedTopic;
import io.moldau.proto.link.Progress;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Checks the conditions that all kinds of cutovers share, remembers the one that is unmet, and
/// ends the cutover.
@NullMarked
final class CutoverConditions {
    static final String TRANSACTIONS_TO_END = "the open transactions in the source to end";

    private static final Logger LOGGER = LoggerFactory.getLogger(CutoverConditions.class);

    /// A difference must last this long, because a change of the source may be on its way.
    private static final long DIFFERENCE_MS_MIN = 1_000;

    private static final long COMPARISON_INTERVAL_MS = 250;

    private static final String HANGING_ADVICE =
            ". If one outlasts its timeout, find it with 'kafka-transactions find-hanging'; before you abort it, check whether it committed in other partitions";

    private final LinkContext link;
    private final int id;
    private String waitingFor;
    private Collection<String> waitingTopics = List.of();

    /// The latest comparison, if it had obstacles and the cutover has waited for nothing else
    /// since.
    private @Nullable Comparison blocked;

    private long blockedSinceMs;
    private long comparedAtMs;

    CutoverConditions(LinkContext link, int id, String waitingFor) {
        this.link = link;
        this.id = id;
        this.waitingFor = waitingFor;
    }

    /// Describes the condition that was last found unmet.
    String waitingFor() {
        return waitingFor;
    }

    Collection<String> waitingTopics() {
        return waitingTopics;
    }

    /// Returns why the cutover must be rolled back, or null.
    @Nullable String failure(Link current) {
        var failed = topicsOf(current).stream().filter(topic -> !Links.isActive(topic)).toList();
        boolean hasTimedOut = link.clock().wallMs() >= current.getCutover().getDeadlineMs();
        if (!failed.isEmpty()) {
            var first = failed.getFirst();
            return "%s has failed (%s)".formatted(first.getName(), first.getFailure());
        }
        if (blocked != null
                && (hasTimedOut || comparedAtMs - blockedSinceMs >= DIFFERENCE_MS_MIN)) {
            return Comparisons.describeObstacles(blocked, Acceptance.of(current.getCutover()));
        }
        return hasTimedOut ? describeTimeout(current) : null;
    }

    private String describeTimeout(Link current) {
        var topics = waitingTopics.isEmpty() ? "" : " (%s)".formatted(summary(waitingTopics));
        var problem =
                partitionsOf(current).stream()
                        .map(each -> progressOf(each).getProblem())
                        .filter(text -> !text.isEmpty())
                        .findFirst()
                        .map(text -> ": " + text)
                        .orElse(waitingFor.equals(TRANSACTIONS_TO_END) ? HANGING_ADVICE : "");
        return "it timed out waiting for " + waitingFor + topics + problem;
    }

    boolean mayCompare() {
        return blocked == null || link.nowMs() - comparedAtMs >= COMPARISON_INTERVAL_MS;
    }

    List<LinkedTopic> topicsOf(Link current) {
        return link.topics().stream().filter(topic -> Links.isInCutover(current, topic)).toList();
    }

    List<TopicPartition> partitionsOf(Link current) {
        return link.partitionsOf(topicsOf(current));
    }

    /// @param skipped the topics that the last synchronization could not copy
    boolean hasAllTopics(Link current, Collection<String> skipped) {
        var missing = new TreeSet<>(skipped);
        if (current.getCutover().getTopicsCount() > 0) {
            missing.retainAll(current.getCutover().getTopicsList());
        }
        missing.removeIf(Acceptance.of(current.getCutover())::coversMissingTopic);
        if (!missing.isEmpty()) {
            waitFor("topics that the link cannot copy; see 'moldau link status'", missing);
        }
        return missing.isEmpty();
    }

    boolean isCopied(Map<TopicPartition, Long> ends) {
        return holdsForAll(
                "the remaining records to be copied",
                ends.keySet(),
                each -> isAt(each, ends.getOrDefault(each, -1L)));
    }

    boolean passes(Comparison comparison) {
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

    Progress progressOf(TopicPartition partition) {
        var topic = link.image().links().topic(partition.topic());
        return topic == null
                ? Progress.getDefaultInstance()
                : Links.progressOf(topic, partition.partition());
    }

    /// Returns true if the partition's leader has confirmed during this cutover that the copy ends
    /// at `offset`.
    boolean isAt(TopicPartition partition, long offset) {
        return hasReached(partition, offset) && progressOf(partition).getCopiedOffset() == offset;
    }

    /// Like [#isAt], but the copy may be longer.
    boolean hasReached(TopicPartition partition, long offset) {
        var progress = progressOf(partition);
        return progress.getCutoverId() == id
                && progress.getProblem().isEmpty()
                && progress.getCopiedOffset() >= offset;
    }

    boolean holdsForAll(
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

    void waitFor(String condition, Collection<String> topics) {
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

    boolean isInProgress() {
        var latest = link.link();
        return latest != null && latest.hasCutover() && latest.getCutoverId() == id;
    }

    CutoverResult.Builder resultWith(@Nullable Comparison comparison) {
        var result = CutoverResult.newBuilder().setCutoverId(id);
        return comparison != null ? result.setComparison(comparison) : result;
    }

    CutoverResult.Builder failedResult(String reason) {
        return resultWith(blocked).setError(reason);
    }

    /// @param partitions those that were checked
    void complete(Collection<TopicPartition> partitions, CutoverResult.Builder result)
            throws LinkException {
        var counts = new HashMap<String, Integer>();
        partitions.forEach(partition -> counts.merge(partition.topic(), 1, Integer::sum));
        end(EndCutover.newBuilder().setResult(result).putAllPartitionCounts(counts));
    }

    void rollBack(CutoverResult.Builder result) throws LinkException {
        end(EndCutover.newBuilder().setResult(result));
        LOGGER.atWarn()
                .addKeyValue("link", link.name())
                .addKeyValue("reason", result.getError())
                .log(
                        result.getOutcomeUnknown()
                                ? "cutover ended with an unknown outcome"
                                : "cutover rolled back");
    }

    private void end(EndCutover.Builder command) throws LinkException {
        link.apply(LinkChange.newBuilder().setEndCutover(command));
    }
}

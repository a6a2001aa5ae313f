package io.moldau.broker.link.report;

import io.moldau.broker.text.NameLists;
import io.moldau.metadata.link.Links;
import io.moldau.proto.link.Link;
import io.moldau.proto.link.LinkedTopic;
import io.moldau.proto.link.Progress;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/// The condition and the progress of some topics of a link. The commands and the admin API only
/// display what this class computes.
///
/// @param nowMs the cluster's wall-clock time
@NullMarked
public record LinkProgress(Link link, List<LinkedTopic> topics, long nowMs) {
    /// Returns the progress of one of the topics.
    public LinkProgress of(LinkedTopic topic) {
        return new LinkProgress(link, List.of(topic), nowMs);
    }

    /// Returns the progress of the topics with these names.
    public LinkProgress of(Set<String> names) {
        return new LinkProgress(
                link,
                topics.stream().filter(topic -> names.contains(topic.getName())).toList(),
                nowMs);
    }

    /// Returns the partitions whose records are due in the other cluster.
    private List<Progress> partitions() {
        return topics.stream()
                .filter(topic -> Links.isCopy(topic) || Links.isReversed(topic))
                .flatMap(topic -> topic.getProgressList().stream())
                .toList();
    }

    /// Returns the condition that needs the most attention.
    public LinkCondition condition() {
        if (any(topic -> Links.isInCutover(link, topic))) {
            return link.getCutover().getToSource()
                    ? LinkCondition.RETURNING
                    : LinkCondition.PROMOTING;
        }
        if (failedTopics() > 0) {
            return LinkCondition.FAILED;
        }
        if (!any(Links::isActive) && (!topics.isEmpty() || link.getPromoted())) {
            return any(topic -> topic.getState() == LinkedTopic.State.RETURNED)
                    ? LinkCondition.RETURNED
                    : LinkCondition.PROMOTED;
        }
        if (link.getPaused()) {
            return LinkCondition.PAUSED;
        }
        if (partitions().stream().anyMatch(progress -> !progress.getProblem().isEmpty())) {
            return LinkCondition.STALLED;
        }
        return any(Links::isReversed) && !any(Links::isCopy)
                ? LinkCondition.REVERSING
                : LinkCondition.COPYING;
    }

    public int failedTopics() {
        return (int) topics.stream().filter(topic -> !topic.getFailure().isEmpty()).count();
    }

    /// Returns the first failure of a topic, or else the first problem of a partition.
    public Optional<String> firstTopicProblem() {
        return Stream.concat(
                        topics.stream().map(LinkedTopic::getFailure),
                        partitions().stream().map(Progress::getProblem))
                .filter(text -> !text.isEmpty())
                .findFirst();
    }

    /// Returns sentences for everything that keeps the link from copying.
    public List<String> problems() {
        var problems = new ArrayList<String>();
        if (!link.getReport().getProblem().isEmpty()) {
            problems.add(link.getReport().getProblem() + ".");
        }
        problems.addAll(link.getReport().getStateProblemsList());
        remainingFence().ifPresent(problems::add);

        for (var topic : topics) {
            if (!topic.getFailure().isEmpty()) {
                problems.add(
                        "%s: %s. %s"
                                .formatted(topic.getName(), topic.getFailure(), remedyFor(topic)));
            }
        }
        problems.addAll(partitionProblems());
        return problems;
    }

    private static String remedyFor(LinkedTopic topic) {
        return Links.isCopy(topic)
                ? "Delete the topic here to copy it again if the source still has it, or keep the copy with 'moldau link promote --force --topics'."
                : "The topic still accepts writes here, and 'moldau link resume' checks it again.";
    }

    /// Returns what was left out or lost, and the progress of a cutover.
    public List<String> notices() {
        var notices = new ArrayList<>(link.getReport().getNoticesList());
        if (link.hasCutover() && !link.getReport().getWaitingFor().isEmpty()) {
            notices.add(
                    "The cutover is waiting for %s.".formatted(link.getReport().getWaitingFor()));
        } else if (!link.hasCutover() && !link.getResult().getError().isEmpty()) {
            notices.add(
                    "The last cutover was rolled back: %s.".formatted(link.getResult().getError()));
        }
        notices.addAll(CopyDefects.describe(topics));
        return notices;
    }

    /// Describes the ACLs of `--fence-source` that a rolled back promotion has not removed yet.
    public Optional<String> remainingFence() {
        var names =
                topics.stream()
                        .filter(topic ->
                                topic.getFenced()
                                        && Links.isCopy(topic)
                                        && !Links.isInCutover(link, topic))
                        .map(LinkedTopic::getName)
                        .toList();
        return names.isEmpty()
                ? Optional.empty()
                : Optional.of(
                        "The source may still deny writes to %s, and the link keeps trying to allow them."
                                .formatted(NameLists.summary(names)));
    }

    /// Returns a sentence for each problem, with the partitions that have it.
    public List<String> partitionProblems() {
        var partitionsByProblem = new TreeMap<String, List<String>>();
        for (var topic : topics) {
            for (int i = 0; Links.isActive(topic) && i < topic.getProgressCount(); i++) {
                var problem = topic.getProgress(i).getProblem();
                if (!problem.isEmpty()) {
                    partitionsByProblem
                            .computeIfAbsent(problem, _ -> new ArrayList<>())
                            .add(topic.getName() + "-" + i);
                }
            }
        }
        return partitionsByProblem.entrySet().stream()
                .map(entry ->
                        "%s: %s. The link retries."
                                .formatted(NameLists.summary(entry.getValue()), entry.getKey()))
                .toList();
    }

    private boolean any(Predicate<LinkedTopic> condition) {
        return topics.stream().anyMatch(condition);
    }

    /// Returns false while a topic or a partition's first report is still to come.
    private boolean isKnown() {
        return (!topics.isEmpty() || link.hasReport() || link.getPromoted())
                && partitions().stream().allMatch(Progress::getKnown);
    }

    /// Returns null if it is unknown.
    public @Nullable Long lagRecords() {
        return isKnown() ? reportedLagRecords() : null;
    }

    /// Returns the lag of the partitions that have reported.
    public long reportedLagRecords() {
        return partitions().stream().mapToLong(Links::lagOf).sum();
    }

    /// Returns the sum of the offsets up to which the partitions are in the other cluster.
    public long copiedOffsets() {
        return topics.stream()
                .flatMap(topic -> topic.getProgressList().stream())
                .mapToLong(Progress::getCopiedOffset)
                .sum();
    }

    public @Nullable Long lagSeconds() {
        long sinceMs =
                partitions().stream()
                        .mapToLong(Progress::getBehindSinceMs)
                        .filter(each -> each > 0)
                        .min()
                        .orElse(nowMs);
        return isKnown() ? Math.max(0, nowMs - sinceMs) / 1000 : null;
    }

    /// Returns null if the lag is not shrinking.
    public @Nullable Long secondsLeft() {
        var lag = lagRecords();
        long rate =
                link.getPaused()
                        ? 0
                        : partitions().stream().mapToLong(Progress::getCatchUpRate).sum();
        if (lag == null || lag == 0) {
            return lag;
        }
        return rate == 0 ? null : Math.ceilDiv(lag, rate);
    }

    /// Returns the copied share of the offsets, rounded down.
    public @Nullable Integer percent() {
        var lag = lagRecords();
        if (lag == null) {
            return null;
        }
        long total =
                partitions().stream()
                        .mapToLong(each -> each.getEndOffset() - each.getStartOffset())
                        .sum();
        return lag == 0 ? 100 : Math.clamp((long) (100.0 * (total - lag) / total), 0, 99);
    }
}

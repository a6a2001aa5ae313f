package io.moldau.broker.link.report;

import io.moldau.broker.text.NameLists;
import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.LinkDisplay;
import io.moldau.metadata.link.Links;
import io.moldau.metadata.link.Pairs;
import io.moldau.proto.link.Link;
import io.moldau.proto.link.LinkedTopic;
import io.moldau.proto.link.PairRole;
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
/// A lag is either current or unknown; [LinkDisplay] decides that for each partition.
///
/// @param nowMs the cluster's wall-clock time
@NullMarked
public record LinkProgress(Link link, List<LinkedTopic> topics, long nowMs) {
    public static LinkProgress of(Link stored, ClusterImage image, long nowMs) {
        var display = new LinkDisplay(stored, image, nowMs);
        return new LinkProgress(display.link(), display.topics(), nowMs);
    }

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
        if (link.hasPair() && (!Pairs.mayCopy(link) || link.hasCutover())) {
            return conditionOfRole();
        }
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

    private LinkCondition conditionOfRole() {
        if (link.hasCutover() || link.getPair().hasHandover()) {
            return LinkCondition.SWITCHING;
        }
        return switch (link.getPair().getOwn().getRole()) {
            case PRIMARY -> LinkCondition.PRIMARY;
            case PROMOTING -> LinkCondition.PROMOTING;
            case FENCED -> LinkCondition.FENCED;
            case REJOINING -> LinkCondition.REJOINING;
            case STANDBY, UNRECOGNIZED ->
                    link.getPaused() ? LinkCondition.PAUSED : LinkCondition.WAITING;
        };
    }

    /// Returns false in a cluster of a pair that is not the standby.
    public boolean hasLag() {
        return !link.hasPair() || Pairs.is(link, PairRole.STANDBY);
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

    private String remedyFor(LinkedTopic topic) {
        if (link.hasPair()) {
            return "On a standby, delete the topic to copy it again.";
        }
        return Links.isCopy(topic)
                ? "Delete the topic here to copy it again if the source still has it, or keep the copy with 'moldau link promote --force --topics'."
                : "The topic still accepts writes here, and 'moldau link resume' checks it again.";
    }

    /// Returns what was left out or lost, and the progress of a cutover.
    public List<String> notices() {
        var notices = new ArrayList<>(link.getReport().getNoticesList());
        var operation = link.hasPair() ? "switchover" : "cutover";
        var running =
                link.hasPair()
                        ? new PairStatus(this).operation()
                        : link.hasCutover() ? operation : null;
        if (running != null && !link.getReport().getWaitingFor().isEmpty()) {
            notices.add(
                    "The %s is waiting for %s."
                            .formatted(running, link.getReport().getWaitingFor()));
        } else if (!link.hasCutover() && !link.getResult().getError().isEmpty()) {
            notices.add(
                    "The last %s %s: %s."
                            .formatted(
                                    operation,
                                    link.getResult().getOutcomeUnknown()
                                            ? "had an unknown outcome"
                                            : "was rolled back",
                                    link.getResult().getError()));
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

    /// Returns false while a topic is still to come, or the lag of a partition is not current.
    private boolean isKnown() {
        boolean hasListedTopics =
                link.hasReport() && link.getReport().getProblem().isEmpty() && !link.getPaused();
        return Pairs.mayCopy(link)
                && (!topics.isEmpty() || hasListedTopics || link.getPromoted())
                && partitions().stream().allMatch(Progress::getKnown);
    }

    /// Returns null if it is unknown.
    public @Nullable Long lagRecords() {
        return isKnown() ? reportedLagRecords() : null;
    }

    private long reportedLagRecords() {
        return partitions().stream().mapToLong(Links::lagOf).sum();
    }

    /// Returns what an unknown lag was [#lagAgeSeconds()] ago, or null if there is no such time.
    public @Nullable Long lastLagRecords() {
        return lagAgeSeconds() == null ? null : reportedLagRecords();
    }

    /// Returns for how long the lag has been unknown, at most. Returns null if it is known, or if
    /// that of a partition never was.
    public @Nullable Long lagAgeSeconds() {
        long observedMs =
                partitions().stream()
                        .filter(each -> !each.getKnown())
                        .mapToLong(Progress::getObservedMs)
                        .min()
                        .orElse(0);
        return observedMs == 0 || !hasLag()
                ? null
                : Math.ceilDiv(Math.max(0, nowMs - observedMs), 1000);
    }

    /// Returns the time since the copy last had all records, at most. Unlike the lag, it is known
    /// while the source is unreachable. Returns null until each partition has reported.
    @Nullable Long recordsAgeMs() {
        long completeMs = nowMs;
        for (var each : partitions()) {
            if (each.getBehindSinceMs() > 0) {
                completeMs = Math.min(completeMs, each.getBehindSinceMs());
            } else if (!each.getKnown()) {
                completeMs = Math.min(completeMs, each.getObservedMs());
            }
        }
        return completeMs == 0 || (topics.isEmpty() && !isKnown()) ? null : nowMs - completeMs;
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

package io.moldau.quorum.controller;

import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.MetadataCommand.ComparedPartition;
import io.moldau.metadata.MetadataCommand.EndComparisons;
import io.moldau.metadata.PartitionId;
import io.moldau.metadata.PartitionImage;
import io.moldau.metadata.TopicImage;
import io.moldau.metadata.decision.ComparisonDecisions;
import io.moldau.metadata.decision.PartitionRules;
import io.moldau.metadata.election.LogComparison;
import io.moldau.metadata.election.PossibleLoss;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.NullMarked;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/// Ends the wait of elections that compare logs for the replicas that have not answered, and logs
/// the results of such elections.
///
/// The wait begins again with each answer for the partition, and with each answer of an awaited
/// node for another partition: a node with thousands of logs needs time to recover them.
@NullMarked
final class ComparisonTimer {
    private static final Logger LOGGER = LoggerFactory.getLogger(ComparisonTimer.class);

    /// The longest wait of an unclean election.
    private static final long UNCLEAN_WAIT_MS_MAX = 5_000;

    private static final int PARTITIONS_PER_COMMAND = 10_000;

    private record Wait(
            PartitionId id,
            PartitionImage partition,
            LogComparison comparison,
            long sinceMs,
            long durationMs) {
        Wait restartedAt(long nowMs) {
            return new Wait(id, partition, comparison, nowMs, durationMs);
        }
    }

    private final long waitMs;
    private final ControllerRequestTracker requests;
    private final Map<PartitionId, Wait> waits = new LinkedHashMap<>();
    private final Map<Integer, Long> lastAnswerMs = new HashMap<>();
    private ClusterImage lastImage = ClusterImage.empty();

    ComparisonTimer(ControllerSettings settings, ControllerRequestTracker requests) {
        this.waitMs = settings.recoveryTimeoutMs();
        this.requests = requests;
    }

    void tick(ClusterImage image, long nowMs, List<ControllerEffect> effects) {
        for (var change : image.topicChangesSince(lastImage)) {
            var topic = change.after();
            for (int i = 0; topic != null && i < topic.partitions().size(); i++) {
                var partition = topic.partitions().get(i);
                if (partition.comparison() != null || partition.possibleLoss() != null) {
                    onChanged(topic, i, image, nowMs);
                }
            }
        }
        lastImage = image;
        waits.entrySet()
                .removeIf(each ->
                        !each.getValue().partition().equals(image.partition(each.getKey())));
        var due =
                waits.values().stream()
                        .filter(wait -> isDue(wait, nowMs))
                        .limit(PARTITIONS_PER_COMMAND)
                        .toList();
        if (!due.isEmpty()) {
            endWaits(due, image, nowMs, effects);
        }
    }

    private void onChanged(TopicImage topic, int index, ClusterImage image, long nowMs) {
        var id = new PartitionId(topic.id(), index);
        var before = lastImage.partition(id);
        var after = topic.partitions().get(index);
        var loss = after.possibleLoss();
        if (before != null && loss != null && !loss.equals(before.possibleLoss())) {
            logElection(new TopicPartition(topic.name(), index), after.leader(), loss);
        }
        var comparison = after.comparison();
        if (comparison == null
                || !after.isComparingLogs()
                || comparison.reports().isEmpty()
                || after.equals(before)) {
            return;
        }
        var known = before == null ? null : before.comparison();
        for (var report : comparison.reports()) {
            if (known == null || !known.hasAnswered(report.nodeId())) {
                lastAnswerMs.put(report.nodeId(), nowMs);
            }
        }
        var last = waits.get(id);
        long sinceMs =
                last != null
                                && known != null
                                && known.reports().size() >= comparison.reports().size()
                        ? last.sinceMs()
                        : nowMs;
        boolean isUnclean =
                comparison.isRequested()
                        || PartitionRules.of(topic.name(), image).uncleanElections();
        waits.put(
                id,
                new Wait(
                        id,
                        after,
                        comparison,
                        sinceMs,
                        isUnclean ? Math.min(waitMs, UNCLEAN_WAIT_MS_MAX) : waitMs));
    }

    private static void logElection(TopicPartition name, int leader, PossibleLoss loss) {
        var event =
                LOGGER.atLevel(loss.isRuledOut() ? Level.INFO : Level.WARN)
                        .addKeyValue("partition", name)
                        .addKeyValue("leader", leader)
                        .addKeyValue("logEndOffset", loss.endOffset());
        if (loss.isRuledOut()) {
            event.log("elected the replica with the best log, which has all acknowledged records");
        } else {
            event.addKeyValue("offset", loss.firstOffset())
                    .log(
                            "elected the replica with the best log; acknowledged records from this offset on may be lost, and committed offsets beyond the log end offset were lowered");
        }
    }

    private boolean isDue(Wait wait, long nowMs) {
        long sinceMs = wait.sinceMs();
        for (int nodeId : wait.partition().replicas()) {
            if (!wait.comparison().hasAnswered(nodeId)) {
                sinceMs = Math.max(sinceMs, lastAnswerMs.getOrDefault(nodeId, sinceMs));
            }
        }
        return nowMs - sinceMs >= wait.durationMs();
    }

    /// Submits only the partitions that would get a leader. The others are tried again after
    /// another wait.
    private void endWaits(
            List<Wait> due, ClusterImage image, long nowMs, List<ControllerEffect> effects) {
        var all =
                due.stream()
                        .map(wait ->
                                new ComparedPartition(wait.id(), wait.partition().leaderEpoch()))
                        .toList();
        var predicted = ComparisonDecisions.decide(new EndComparisons(all), image).image();
        var electable =
                all.stream()
                        .filter(each ->
                                !Objects.requireNonNull(predicted.partition(each.id()))
                                        .isComparingLogs())
                        .toList();
        if (electable.isEmpty()
                || requests.submit(EndComparisons.class, new EndComparisons(electable), effects)) {
            due.forEach(wait -> waits.put(wait.id(), wait.restartedAt(nowMs)));
        }
    }
}

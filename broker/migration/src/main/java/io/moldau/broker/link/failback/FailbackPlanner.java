package io.moldau.broker.link.failback;

import io.moldau.broker.link.common.LinkException;
import io.moldau.broker.link.failback.CommonEndSearch.Bound;
import io.moldau.broker.link.rewind.Rewinds.Target;
import io.moldau.metadata.link.Pairs;
import io.moldau.proto.link.CopyEnd;
import io.moldau.proto.link.LogProbe;
import io.moldau.proto.link.PartitionPlan;
import io.moldau.proto.link.PartitionPlan.Reason;
import io.moldau.proto.link.ProbeResult;
import io.moldau.proto.link.TopicOrigin;
import io.moldau.proto.link.TopicOrigins;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.Predicate;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.NullMarked;

/// Compares the topics and logs of this cluster with the primary's. It changes nothing. Each round
/// of probes covers all partitions, so the number of requests grows slowly with theirs. Blocks.
@NullMarked
final class FailbackPlanner {
    /// @param targets for every local partition, so that a late append is saved too
    /// @param sourceTopicIds the primary's topic IDs by the local ones; empty for a topic that must
    ///   be deleted here
    record Result(
            List<PartitionPlan> partitions,
            Map<TopicPartition, Target> targets,
            Map<String, String> sourceTopicIds) {}

    private final TopicOrigins here;
    private final TopicOrigins there;
    private final ClusterLogs local;
    private final ClusterLogs primary;
    private final List<PartitionPlanner> partitions = new ArrayList<>();
    private final Map<String, String> sourceTopicIds = new HashMap<>();

    FailbackPlanner(TopicOrigins here, TopicOrigins there, ClusterLogs local, ClusterLogs primary) {
        this.here = here;
        this.there = there;
        this.local = local;
        this.primary = primary;
    }

    static Result plan(Primary primary, LogProbes probes) throws LinkException {
        var there = primary.origins();
        return new FailbackPlanner(
                        Origins.of(primary.link()),
                        there,
                        ClusterLogs.local(probes),
                        primary.logs())
                .run();
    }

    Result run() throws LinkException {
        addTopics();
        probe(
                local,
                PartitionPlanner::isLocal,
                each -> each.localProbe(Long.MAX_VALUE),
                PartitionPlanner::onLocalEnd);
        probe(
                primary,
                PartitionPlanner::isInPrimary,
                each -> each.primaryProbe(0).setWithSize(true),
                PartitionPlanner::onPrimaryStart);
        while (!partitions.stream().allMatch(each -> each.search().isDone())) {
            searchOnce();
        }
        partitions.forEach(PartitionPlanner::onSearched);
        probe(
                primary,
                PartitionPlanner::startsLaterHere,
                PartitionPlanner::probeBeforeLocalStart,
                PartitionPlanner::onBeforeLocalStart);
        probe(
                primary,
                PartitionPlanner::hasCommonRecords,
                PartitionPlanner::probeAfterCommonEnd,
                PartitionPlanner::onAfterCommonEnd);
        var targets = new HashMap<TopicPartition, Target>();
        partitions.stream()
                .filter(PartitionPlanner::isLocal)
                .forEach(each -> targets.put(each.name(), each.target()));
        return new Result(
                partitions.stream().map(PartitionPlanner::plan).toList(), targets, sourceTopicIds);
    }

    private void addTopics() {
        var localTopics = byName(here);
        var primaryTopics = byName(there);
        var names = new TreeSet<>(localTopics.keySet());
        names.addAll(primaryTopics.keySet());
        var absent = TopicOrigin.getDefaultInstance();
        for (var name : names) {
            addTopic(
                    name,
                    localTopics.getOrDefault(name, absent),
                    primaryTopics.getOrDefault(name, absent));
        }
    }

    private static Map<String, TopicOrigin> byName(TopicOrigins origins) {
        var topics = new TreeMap<String, TopicOrigin>();
        origins.getTopicsList().forEach(topic -> topics.put(topic.getName(), topic));
        return topics;
    }

    private void addTopic(String name, TopicOrigin own, TopicOrigin other) {
        int ownCount = own.getPartitionCount();
        int otherCount = other.getPartitionCount();
        var reason = Reason.NONE;
        if (otherCount == 0
                || !Pairs.areCounterparts(
                        own.getTopicId(),
                        own.getSourceTopicId(),
                        other.getTopicId(),
                        other.getSourceTopicId())) {
            reason = Reason.ONLY_HERE;
        } else if (ownCount > otherCount) {
            reason = Reason.MORE_PARTITIONS_HERE;
        }
        if (ownCount > 0) {
            sourceTopicIds.put(own.getTopicId(), reason == Reason.NONE ? other.getTopicId() : "");
        }
        for (int i = 0; i < Math.max(ownCount, otherCount); i++) {
            partitions.add(
                    new PartitionPlanner(
                            new TopicPartition(name, i),
                            i < ownCount ? own.getTopicId() : "",
                            i < otherCount ? other.getTopicId() : "",
                            boundOf(own, other, i),
                            i < ownCount ? reason : Reason.ONLY_IN_PRIMARY));
        }
    }

    /// Only the promotion of the cluster that has copied last is a bound. Records were copied after
    /// that of the other.
    private Bound boundOf(TopicOrigin own, TopicOrigin other, int partition) {
        boolean hasPrimaryCopied = there.getCopiedEpochEnd() > here.getCopiedEpochEnd();
        var copy = hasPrimaryCopied ? other : own;
        if (!copy.hasOpened() || there.getCopiedEpochEnd() == here.getCopiedEpochEnd()) {
            return Bound.NONE;
        }
        var promotion = copy.getOpened();
        var end = promotion.getEndsOrDefault(partition, CopyEnd.getDefaultInstance());
        return new Bound(
                partition < promotion.getPartitionCount() ? promotion.getLeaderEpoch() : 0,
                hasPrimaryCopied ? end.getBatchesList() : List.of());
    }

    private void searchOnce() throws LinkException {
        probe(
                local,
                each -> !each.search().isDone(),
                each -> each.localProbe(each.search().nextOffset()),
                (each, result) -> each.search().onLocal(result));
        probe(
                primary,
                each -> each.search().awaitsPrimary(),
                each -> each.primaryProbe(each.search().primaryOffset()),
                (each, result) -> each.search().onPrimary(result));
    }

    private void probe(
            ClusterLogs logs,
            Predicate<PartitionPlanner> selects,
            Function<PartitionPlanner, LogProbe.Builder> probeOf,
            BiConsumer<PartitionPlanner, ProbeResult> onResult)
            throws LinkException {
        var selected = partitions.stream().filter(selects).toList();
        var results = logs.probe(selected, probeOf);
        for (int i = 0; i < selected.size(); i++) {
            onResult.accept(selected.get(i), results.get(i));
        }
    }
}

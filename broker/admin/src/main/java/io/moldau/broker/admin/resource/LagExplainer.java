package io.moldau.broker.admin.resource;

import io.moldau.broker.admin.cluster.ApiCall;
import io.moldau.broker.admin.cluster.LogOffsets;
import io.moldau.broker.admin.cluster.NodeQueries;
import io.moldau.broker.admin.cluster.NodeQueries.EarlierOffsets;
import io.moldau.broker.admin.cluster.NodeQueries.Fetcher;
import io.moldau.broker.admin.cluster.NodeQueries.LagTotal;
import io.moldau.broker.admin.cluster.NodeQueries.ProgressReport;
import io.moldau.broker.admin.cluster.NodeQueries.ProgressRequest;
import io.moldau.broker.admin.cluster.NodeResults;
import io.moldau.broker.admin.lag.LagDiagnosis;
import io.moldau.broker.admin.lag.PartitionFacts;
import io.moldau.broker.admin.model.GroupModel.GroupMember;
import io.moldau.broker.admin.model.GroupModel.GroupOffset;
import io.moldau.broker.admin.model.GroupModel.GroupRequest;
import io.moldau.broker.admin.model.GroupModel.Rebalance;
import io.moldau.broker.admin.model.LagModel.LagExplanation;
import io.moldau.broker.admin.model.LagModel.LagSample;
import io.moldau.broker.lag.LagHistory;
import io.moldau.broker.traffic.TrafficHistory;
import io.moldau.env.Clock;
import io.moldau.metadata.NodeImage;
import io.moldau.metadata.TransactionImage;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BinaryOperator;
import java.util.function.IntFunction;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.resource.ResourceType;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/// Collects the facts for a [LagDiagnosis] from the group's coordinator and the other nodes.
@NullMarked
record LagExplainer(Clock clock) {
    private static final long SAMPLING_MS = 1_000;

    /// The assumed age of an assignment whose rebalance is not recorded.
    private static final long UNKNOWN_MEMBERSHIP_MS = 600_000;

    private static final Comparator<Fetcher> PREFERRED =
            Comparator.comparing((Fetcher each) -> each.throttleTimeMs() == 0)
                    .thenComparingLong(Fetcher::idleMs);

    private record Client(int node, String clientId, String host) {}

    /// A diagnosis, and the explanation that it is part of.
    record Diagnosed(LagDiagnosis diagnosis, LagExplanation explanation) {}

    LagExplanation explain(ApiCall call, GroupRequest request) {
        return diagnose(call, request).explanation();
    }

    Diagnosed diagnose(ApiCall call, GroupRequest request) {
        var id = request.group();
        int coordinator = StoredGroups.requireCoordinator(call, id);
        var group = GroupDescription.of(call, coordinator, id);
        var rebalances = call.query(coordinator, NodeQueries.REBALANCES, request).rebalances();
        var owners = group.owners();
        var measured = GroupResource.measure(call, id, owners.keySet());
        var offsets = new HashMap<TopicPartition, GroupOffset>();
        measured.offsets()
                .items()
                .forEach(offset ->
                        offsets.put(
                                new TopicPartition(offset.topic(), offset.partition()), offset));
        offsets.values().removeIf(offset -> offset.offset() < 0); // A new share partition.
        var names = new HashSet<>(offsets.keySet());
        names.addAll(owners.keySet());
        names.removeIf(name -> call.image().partition(name.topic(), name.partition()) == null);
        var reports =
                call.cluster()
                        .queryAll(
                                call.image().brokers().stream().map(NodeImage::id).toList(),
                                NodeQueries.PROGRESS,
                                new ProgressRequest(
                                        id,
                                        names.stream()
                                                .map(TopicPartition::topic)
                                                .distinct()
                                                .toList(),
                                        group.members().stream()
                                                .map(GroupMember::clientId)
                                                .distinct()
                                                .toList()));
        long nowMs = clock.wallMs();
        var uncommitted = names.stream().filter(name -> !offsets.containsKey(name)).toList();
        var logs = logsOf(call, names, withLateRecords(call, uncommitted, rebalances, nowMs));
        var earlier = earlierOffsets(reports);
        var fetchers = fetchersOf(reports);
        var transactions = transactionsOf(call, nowMs);
        var facts = new ArrayList<PartitionFacts>();
        for (var name : names) {
            var owner = owners.get(name);
            facts.add(
                    new PartitionFacts(
                            name,
                            offsets.get(name),
                            measured.uncommitted().get(name),
                            logs.get(name),
                            earlier.get(name),
                            owner,
                            owner == null ? null : fetcherOf(call, name, owner, fetchers),
                            transactions.get(name)));
        }
        var diagnosis =
                new LagDiagnosis(
                        group.state(),
                        rebalances,
                        facts,
                        topic -> call.topic(topic).partitions().size(),
                        nowMs);
        var explanation =
                new LagExplanation(
                        id,
                        nowMs,
                        diagnosis.findings(),
                        diagnosis.partitions(LagExplanation.PARTITIONS_MAX),
                        facts.size(),
                        samplesOf(reports, offsets.size(), nowMs),
                        reports.unavailable());
        return new Diagnosed(diagnosis, explanation);
    }

    /// Partitions without an offset are not sampled, so this relies on the timestamps.
    private static Set<TopicPartition> withLateRecords(
            ApiCall call, List<TopicPartition> partitions, List<Rebalance> rebalances, long nowMs) {
        long fromMs =
                rebalances.isEmpty() ? nowMs - UNKNOWN_MEMBERSHIP_MS : rebalances.getLast().atMs();
        long toMs = nowMs - LagHistory.WINDOW_MS;
        if (fromMs >= toMs) {
            return Set.of();
        }
        var first = new HashMap<>(LogOffsets.since(call, partitions, fromMs).offsets());
        first.values().removeIf(offset -> offset < 0);
        var recent = LogOffsets.since(call, first.keySet(), toMs).offsets();
        first.entrySet()
                .removeIf(each ->
                        each.getValue()
                                .equals(recent.getOrDefault(each.getKey(), each.getValue())));
        return first.keySet();
    }

    /// Asks each leader again only if it has responded, so that a paused one costs one timeout.
    private static Map<TopicPartition, PartitionFacts.Log> logsOf(
            ApiCall call, Set<TopicPartition> names, Set<TopicPartition> withLateRecords) {
        var starts = LogOffsets.starts(call, names);
        // In this order, the last stable offset is never above the end.
        var stable = LogOffsets.stable(call, starts.offsets().keySet());
        var logs = new HashMap<TopicPartition, PartitionFacts.Log>();
        LogOffsets.ends(call, stable.offsets().keySet())
                .offsets()
                .forEach((name, end) ->
                        logs.put(
                                name,
                                new PartitionFacts.Log(
                                        starts.get(name),
                                        stable.get(name),
                                        end,
                                        withLateRecords.contains(name))));
        return logs;
    }

    private static Map<TopicPartition, EarlierOffsets> earlierOffsets(
            NodeResults<ProgressReport> reports) {
        var earlier = new HashMap<TopicPartition, EarlierOffsets>();
        reports.concat(ProgressReport::earlier)
                .forEach(each ->
                        earlier.put(new TopicPartition(each.topic(), each.partition()), each));
        return earlier;
    }

    /// Of several connections with the same client id and host, prefers a throttled one, and then
    /// the one that has fetched last.
    private static Map<Client, Fetcher> fetchersOf(NodeResults<ProgressReport> reports) {
        var fetchers = new HashMap<Client, Fetcher>();
        reports.byNode()
                .forEach((node, report) ->
                        report.fetchers()
                                .forEach(each ->
                                        fetchers.merge(
                                                new Client(node, each.clientId(), each.host()),
                                                each,
                                                BinaryOperator.minBy(PREFERRED))));
        return fetchers;
    }

    /// Considers every replica, because a consumer may fetch from a follower.
    private static @Nullable Fetcher fetcherOf(
            ApiCall call, TopicPartition name, GroupMember owner, Map<Client, Fetcher> fetchers) {
        var partition =
                Objects.requireNonNull(call.image().partition(name.topic(), name.partition()));
        IntFunction<@Nullable Fetcher> on =
                node ->
                        fetchers.get(
                                new Client(node, owner.clientId(), PartitionFacts.hostOf(owner)));
        var atLeader = on.apply(partition.leader());
        return atLeader != null
                ? atLeader
                : partition.replicas().stream()
                        .map(on::apply)
                        .filter(Objects::nonNull)
                        .min(PREFERRED)
                        .orElse(null);
    }

    private static Map<TopicPartition, PartitionFacts.Transaction> transactionsOf(
            ApiCall call, long nowMs) {
        var open =
                call.image().transactions().active().stream()
                        .filter(each -> each.open() != null)
                        .toList();
        var visible =
                call.describable(
                        ResourceType.TRANSACTIONAL_ID,
                        open.stream().map(TransactionImage::transactionalId).toList());
        var oldest = new HashMap<TopicPartition, PartitionFacts.Transaction>();
        for (var each : open) {
            var state = Objects.requireNonNull(each.open());
            var transaction =
                    new PartitionFacts.Transaction(
                            visible.contains(each.transactionalId())
                                    ? each.transactionalId()
                                    : null,
                            nowMs - state.startedAtMs(),
                            each.timeoutMs());
            for (var partition : state.partitions()) {
                var topic = call.image().topicName(partition.topicId());
                if (topic != null) {
                    oldest.merge(
                            new TopicPartition(topic, partition.partition()),
                            transaction,
                            BinaryOperator.maxBy(
                                    Comparator.comparingLong(PartitionFacts.Transaction::ageMs)));
                }
            }
        }
        return oldest;
    }

    /// Omits a sample that some nodes may still be taking.
    private static List<LagSample> samplesOf(
            NodeResults<ProgressReport> reports, int partitions, long nowMs) {
        var totals = new TreeMap<Long, LagTotal>();
        reports.concat(ProgressReport::samples)
                .forEach(each -> totals.merge(each.atMs(), each, LagTotal::plus));
        long firstMs = nowMs - TrafficHistory.SAMPLES_MAX * TrafficHistory.INTERVAL_MS;
        return totals.subMap(firstMs, nowMs - SAMPLING_MS).values().stream()
                .map(each ->
                        new LagSample(each.atMs(), each.records(), each.partitions() >= partitions))
                .toList();
    }
}

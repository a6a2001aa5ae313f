package io.moldau.broker.admin.report;

import io.moldau.broker.admin.cluster.NodeQueries.ReplicaSize;
import io.moldau.broker.admin.cluster.NodeQueries.SegmentsReport;
import io.moldau.broker.admin.cluster.NodeQueries.SizesReport;
import io.moldau.broker.admin.cluster.NodeQueries.TopicUsage;
import io.moldau.broker.admin.cluster.NodeQueries.TopicsReport;
import io.moldau.broker.admin.cluster.NodeResults;
import io.moldau.broker.admin.json.JsonType;
import io.moldau.broker.admin.model.TopicModel.TopicSegment;
import io.moldau.broker.api.cluster.LogDirs;
import io.moldau.broker.partition.PartitionReport;
import io.moldau.broker.partition.PartitionStats;
import io.moldau.broker.partition.ReplicaManager;
import io.moldau.broker.traffic.NodeTraffic;
import io.moldau.broker.traffic.TrafficStats;
import io.moldau.env.Clock;
import io.moldau.log.explain.SegmentReport;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;

/// Reports the sizes, rates and segments of this node's replicas.
public final class TopicReporter {
    /// A log can be opened and closed again between two reports, so its size is not kept forever.
    private static final long CLOSED_SIZE_NANOS = TimeUnit.MINUTES.toNanos(5);

    private final ReplicaManager replicaManager;
    private final Clock clock;
    private final RateSampler<NodeTraffic.Snapshot> sampler;

    /// The sizes of the logs that are not open. Reading one lists a directory.
    private Map<TopicPartition, ClosedSize> closedSizes = Map.of();

    private record ClosedSize(@Nullable Uuid topicId, long bytes, long atNanos) {}

    public TopicReporter(ReplicaManager replicaManager, Clock clock) {
        this.replicaManager = replicaManager;
        this.clock = clock;
        this.sampler = new RateSampler<>(replicaManager.traffic()::snapshot, clock);
    }

    public TopicsReport topics() {
        var partitions = NodeResults.await(PartitionStats.of(replicaManager));
        var closed = closedSizes(partitions);
        var interval = sampler.sample();
        var topics = new ArrayList<TopicUsage>();
        partitions.stream()
                .collect(Collectors.groupingBy(PartitionStats::topic))
                .forEach((topic, all) -> {
                    int led = 0;
                    long bytes = 0;
                    for (var partition : all) {
                        long size = partition.leads() ? sizeOf(partition, closed) : -1;
                        if (size >= 0) {
                            led++;
                            bytes += size;
                        }
                    }
                    double recordsIn = rate(interval, topic, TrafficStats::recordsIn);
                    double bytesIn = rate(interval, topic, TrafficStats::bytesIn);
                    double bytesOut = rate(interval, topic, TrafficStats::bytesOut);
                    if (led > 0 || bytesOut > 0) {
                        topics.add(new TopicUsage(topic, led, bytes, recordsIn, bytesIn, bytesOut));
                    }
                });
        return new TopicsReport(topics, interval.isPresent());
    }

    private static double rate(
            Optional<RateSampler.Interval<NodeTraffic.Snapshot>> interval,
            String topic,
            ToLongFunction<TrafficStats> counter) {
        return interval.map(samples ->
                        samples.rate(snapshot ->
                                counter.applyAsLong(
                                        snapshot.byTopic().getOrDefault(topic, TrafficStats.NONE))))
                .orElse(0.0);
    }

    public SizesReport sizes(List<String> topics) {
        var selected = Set.copyOf(topics);
        var partitions = NodeResults.await(PartitionStats.of(replicaManager));
        var closed = closedSizes(partitions);
        return new SizesReport(
                partitions.stream()
                        .filter(partition -> selected.contains(partition.topic()))
                        .map(partition ->
                                new ReplicaSize(
                                        partition.topic(),
                                        partition.partition(),
                                        sizeOf(partition, closed)))
                        .filter(size -> size.bytes() >= 0)
                        .toList());
    }

    /// Returns -1 if the replica is offline.
    private static long sizeOf(PartitionStats partition, Map<TopicPartition, ClosedSize> closed) {
        var size =
                partition.sizeBytes() < 0
                        ? closed.get(new TopicPartition(partition.topic(), partition.partition()))
                        : null;
        return size == null ? partition.sizeBytes() : size.bytes();
    }

    private synchronized Map<TopicPartition, ClosedSize> closedSizes(
            List<PartitionStats> partitions) {
        long nowNanos = clock.monotonicNanos();
        var sizes = new HashMap<TopicPartition, ClosedSize>();
        var missing = new HashSet<TopicPartition>();
        for (var partition : partitions) {
            if (partition.sizeBytes() >= 0) {
                continue;
            }
            var name = new TopicPartition(partition.topic(), partition.partition());
            var known = closedSizes.get(name);
            if (known != null
                    && nowNanos - known.atNanos() < CLOSED_SIZE_NANOS
                    && Objects.equals(known.topicId(), topicId(name))) {
                sizes.put(name, known);
            } else {
                missing.add(name);
            }
        }
        if (!missing.isEmpty()) {
            var directories =
                    NodeResults.await(
                            LogDirs.of(replicaManager, List::of).describe(missing::contains));
            if (directories.stream().allMatch(directory -> directory.failure() == null)) {
                // A replica without records has no directory yet.
                missing.forEach(
                        name -> sizes.put(name, new ClosedSize(topicId(name), 0, nowNanos)));
            }
            directories.forEach(directory ->
                    directory
                            .partitions()
                            .forEach((name, bytes) ->
                                    sizes.put(
                                            name, new ClosedSize(topicId(name), bytes, nowNanos))));
        }
        closedSizes = sizes;
        return sizes;
    }

    private @Nullable Uuid topicId(TopicPartition partition) {
        var topic = replicaManager.image().topic(partition.topic());
        return topic == null ? null : topic.id();
    }

    /// @param checkIntervalMs `log.retention.check.interval.ms`
    public SegmentsReport segments(String topic, long checkIntervalMs) {
        int replicas = replicaManager.allOf(topic).size();
        var partitions =
                NodeResults.await(PartitionReport.of(replicaManager, topic, checkIntervalMs));
        return new SegmentsReport(
                segments(replicaManager.nodeId(), partitions), partitions.size() < replicas);
    }

    public static List<TopicSegment> segments(int nodeId, List<PartitionReport> partitions) {
        return partitions.stream()
                .flatMap(partition ->
                        Stream.concat(
                                        Stream.ofNullable(partition.remote()),
                                        partition.segments().stream())
                                .map(report -> segment(nodeId, partition, report)))
                .toList();
    }

    private static TopicSegment segment(
            int nodeId, PartitionReport partition, SegmentReport report) {
        var segment = report.segment();
        boolean isEmpty = segment.sizeBytes() == 0;
        return new TopicSegment(
                nodeId,
                partition.partition(),
                partition.leads(),
                segment.baseOffset(),
                segment.endOffset(),
                segment.sizeBytes(),
                isEmpty ? null : segment.startedMs(),
                isEmpty ? null : segment.largestTimestampMs(),
                isEmpty ? null : partition.nowMs() - segment.largestTimestampMs(),
                report.active(),
                JsonType.nameOf(report.next()),
                report.dueMs() == Long.MAX_VALUE ? null : report.dueMs(),
                report.reason(),
                tierOf(partition, report));
    }

    private static @Nullable String tierOf(PartitionReport partition, SegmentReport report) {
        if (partition.tieredEndOffset() < 0) {
            return null;
        }
        if (report.equals(partition.remote())) {
            return "remote";
        }
        return !report.active() && report.segment().endOffset() <= partition.tieredEndOffset()
                ? "both"
                : "local";
    }
}

package io.moldau.broker.admin.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.moldau.broker.admin.model.AccessModel.Denial;
import io.moldau.broker.admin.model.ClusterModel.Client;
import io.moldau.broker.admin.model.ClusterModel.ClientUsage;
import io.moldau.broker.admin.model.ClusterModel.Disk;
import io.moldau.broker.admin.model.ClusterModel.InvalidProducer;
import io.moldau.broker.admin.model.ClusterModel.Traffic;
import io.moldau.broker.admin.model.ClusterModel.TrafficSample;
import io.moldau.broker.admin.model.Empty;
import io.moldau.broker.admin.model.GroupModel.GroupOffset;
import io.moldau.broker.admin.model.GroupModel.GroupRequest;
import io.moldau.broker.admin.model.GroupModel.Rebalance;
import io.moldau.broker.admin.model.StrayModel.DiscardedRecords;
import io.moldau.broker.admin.model.StrayModel.StrayRecordPage;
import io.moldau.broker.admin.model.StrayModel.StrayRecordsRequest;
import io.moldau.broker.admin.model.StrayModel.TopicStray;
import io.moldau.broker.admin.model.TopicModel.StoreRequests;
import io.moldau.broker.admin.model.TopicModel.TopicRequest;
import io.moldau.broker.admin.model.TopicModel.TopicSegment;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Base64;
import java.util.List;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;
import org.jspecify.annotations.Nullable;

/// The queries between nodes, with their arguments and results. As in `broker.admin.model`,
/// components may only be added.
public final class NodeQueries {
    public static final NodeQuery<Empty, NodeReport> NODE =
            NodeQuery.of("node", Empty.class, NodeReport.class);
    public static final NodeQuery<Empty, TrafficReport> TRAFFIC =
            NodeQuery.of("traffic", Empty.class, TrafficReport.class);
    public static final NodeQuery<Empty, MetricsReport> METRICS =
            NodeQuery.of("metrics", Empty.class, MetricsReport.class);
    public static final NodeQuery<Empty, ClientsReport> CLIENTS =
            NodeQuery.of("clients", Empty.class, ClientsReport.class);
    public static final NodeQuery<Empty, ClientUsageReport> CLIENT_USAGE =
            NodeQuery.of("client-usage", Empty.class, ClientUsageReport.class);
    public static final NodeQuery<Empty, DenialsReport> DENIALS =
            NodeQuery.of("denials", Empty.class, DenialsReport.class);
    public static final NodeQuery<Empty, InvalidProducersReport> INVALID_PRODUCERS =
            NodeQuery.of("invalid-producers", Empty.class, InvalidProducersReport.class);
    public static final NodeQuery<Empty, TopicsReport> TOPICS =
            NodeQuery.of("topics", Empty.class, TopicsReport.class);
    public static final NodeQuery<TopicNames, SizesReport> SIZES =
            NodeQuery.of("sizes", TopicNames.class, SizesReport.class);
    public static final NodeQuery<TopicRequest, SegmentsReport> SEGMENTS =
            NodeQuery.of("segments", TopicRequest.class, SegmentsReport.class);
    public static final NodeQuery<TopicRequest, TiersReport> TIERS =
            NodeQuery.of("tiers", TopicRequest.class, TiersReport.class);
    public static final NodeQuery<TopicRequest, StraysReport> STRAYS =
            NodeQuery.of("strays", TopicRequest.class, StraysReport.class);
    public static final NodeQuery<TopicRequest, DiscardedRecords> DISCARD_SAVED =
            NodeQuery.of("discard-saved", TopicRequest.class, DiscardedRecords.class);
    public static final NodeQuery<StrayRecordsRequest, StrayRecordsReport> STRAY_RECORDS =
            NodeQuery.of("stray-records", StrayRecordsRequest.class, StrayRecordsReport.class);
    public static final NodeQuery<Empty, GroupsReport> GROUPS =
            NodeQuery.of("groups", Empty.class, GroupsReport.class);
    public static final NodeQuery<GroupRequest, OffsetsReport> OFFSETS =
            NodeQuery.of("offsets", GroupRequest.class, OffsetsReport.class);
    public static final NodeQuery<GroupRequest, RebalancesReport> REBALANCES =
            NodeQuery.of("rebalances", GroupRequest.class, RebalancesReport.class);
    public static final NodeQuery<GroupRequest, ExpiryReport> EXPIRY =
            NodeQuery.of("expiry", GroupRequest.class, ExpiryReport.class);

    public static final NodeQuery<ProgressRequest, ProgressReport> PROGRESS =
            NodeQuery.of("progress", ProgressRequest.class, ProgressReport.class);

    private NodeQueries() {}

    /// @param certificateDaysLeft that of the certificate that expires first
    /// @param stall describes the disk that the node is waiting for; null if there is none
    /// @param overload why the node delays requests; null if it does not
    /// @param busy the fraction of time in which the shard threads were not idle
    /// @param backupProblem describes the node's work for backups that keeps failing
    /// @param corruptReplicas at most 1,000 of them
    public record NodeReport(
            int connections,
            List<Disk> disks,
            @Nullable Traffic traffic,
            @Nullable Long certificateDaysLeft,
            @Nullable String stall,
            @Nullable String overload,
            @Nullable Double busy,
            List<LimitUsage> limits,
            @Nullable String auditProblem,
            @Nullable StoreReport store,
            @Nullable String backupProblem,
            List<CorruptReplica> corruptReplicas) {}

    /// A replica whose log has corrupt records that have not been repaired.
    public record CorruptReplica(String topic, int partition) {}

    /// The state of a node that has an object store.
    ///
    /// @param behind the partitions whose uploads hang or do not keep up
    public record StoreReport(
            List<StoreRequests> requests,
            List<StoreFailure> failures,
            List<PartitionName> behind) {}

    /// @param activity completes the sentence "failed to"
    /// @param reason that of the first failure
    /// @param partitions empty if the work is for the whole node
    public record StoreFailure(String activity, String reason, List<PartitionName> partitions) {}

    public record PartitionName(String topic, int partition) {}

    /// @param partitions those that the node leads
    public record TiersReport(List<LocalTier> partitions) {}

    public record LocalTier(
            int partition,
            long startOffset,
            long localStartOffset,
            long localBytes,
            int lagSegments,
            long lagBytes,
            @Nullable String problem) {}

    /// @param gzipBase64 the Prometheus text, which can exceed the size of a message
    public record MetricsReport(String gzipBase64) {
        public static MetricsReport of(byte[] text, int length) {
            var compressed = new ByteArrayOutputStream();
            try (var out = new GZIPOutputStream(compressed)) {
                out.write(text, 0, length);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
            return new MetricsReport(Base64.getEncoder().encodeToString(compressed.toByteArray()));
        }

        public String text() {
            try (var in =
                    new GZIPInputStream(
                            new ByteArrayInputStream(Base64.getDecoder().decode(gzipBase64)))) {
                return new String(in.readAllBytes(), UTF_8);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }

    public record TrafficReport(List<TrafficSample> samples) {}

    public record ClientsReport(List<Client> clients) {}

    public record ClientUsageReport(List<ClientUsage> clients) {}

    public record InvalidProducersReport(List<InvalidProducer> producers) {}

    public record DenialsReport(List<Denial> denials) {}

    /// @param hasRates false if there is no earlier sample, in which case the rates are 0
    public record TopicsReport(List<TopicUsage> topics, boolean hasRates) {}

    /// @param led the number of partitions that the node leads, which `bytes` covers
    /// @param recordsIn per second, like `bytesIn` and `bytesOut`
    public record TopicUsage(
            String topic, int led, long bytes, double recordsIn, double bytesIn, double bytesOut) {
        public TopicUsage plus(TopicUsage other) {
            return new TopicUsage(
                    topic,
                    led + other.led,
                    bytes + other.bytes,
                    recordsIn + other.recordsIn,
                    bytesIn + other.bytesIn,
                    bytesOut + other.bytesOut);
        }
    }

    public record TopicNames(List<String> topics) {}

    public record SizesReport(List<ReplicaSize> replicas) {}

    public record ReplicaSize(String topic, int partition, long bytes) {}

    public record StraysReport(List<TopicStray> strays) {}

    /// @param page null if the node has no such stray
    public record StrayRecordsReport(@Nullable StrayRecordPage page) {}

    /// @param isPartial whether it omits the partitions of a blocked shard
    public record SegmentsReport(List<TopicSegment> segments, boolean isPartial) {}

    /// @param active the groups that the node coordinates and that are not empty
    /// @param lags the lag on the partitions that the node leads
    public record GroupsReport(List<ActiveGroup> active, List<LagSum> lags) {}

    public record ActiveGroup(String group, String type, String state, int members) {}

    /// @param partitions the number of partitions with an offset whose lag is known and included
    /// @param progress see [GroupProgress]
    public record LagSum(
            String group,
            String topic,
            int partitions,
            long records,
            @Nullable Double seconds,
            @Nullable String progress) {
        public LagSum plus(LagSum other) {
            var oldest =
                    seconds == null || other.seconds == null
                            ? null
                            : (Double) Math.max(seconds, other.seconds);
            return new LagSum(
                    group,
                    topic,
                    partitions + other.partitions,
                    records + other.records,
                    oldest,
                    GroupProgress.combine(progress, other.progress));
        }
    }

    /// @param offsets those of the partitions that the node leads
    /// @param uncommitted its other partitions that are assigned to a member
    public record OffsetsReport(List<GroupOffset> offsets, List<UncommittedLag> uncommitted) {}

    /// @param nextOffset that of the first record that counts
    /// @param progress see [GroupProgress]
    public record UncommittedLag(
            String topic,
            int partition,
            long nextOffset,
            long records,
            double seconds,
            @Nullable String progress) {}

    /// @param clientIds those of the group's members
    public record ProgressRequest(String group, List<String> topics, List<String> clientIds) {}

    /// @param samples the sums of the requested topics
    public record ProgressReport(
            List<LagTotal> samples, List<EarlierOffsets> earlier, List<Fetcher> fetchers) {}

    /// @param partitions the number of partitions that `records` covers
    public record LagTotal(long atMs, long records, int partitions) {
        public LagTotal plus(LagTotal other) {
            return new LagTotal(atMs, records + other.records, partitions + other.partitions);
        }
    }

    /// @param ageMs the age of the sample by the node's clock
    /// @param mayBeReset whether the offset does not advance repeatedly, so that a reset may have
    ///   moved it since the sample
    public record EarlierOffsets(
            String topic,
            int partition,
            long ageMs,
            long committed,
            long end,
            boolean mayBeReset) {}

    /// A connection that last fetched from one of the requested topics; see `FetchingClient`.
    public record Fetcher(
            String clientId,
            String host,
            boolean readCommitted,
            boolean hasRecords,
            long idleMs,
            long throttleTimeMs) {}

    public record RebalancesReport(List<Rebalance> rebalances) {}

    public record ExpiryReport(int offsets, @Nullable Long expiresInMs) {}
}

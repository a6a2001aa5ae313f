package io.moldau.broker.app.remote;

import io.moldau.broker.config.CommonSettings;
import io.moldau.broker.metrics.MetricRows;
import io.moldau.broker.metrics.MetricSink;
import io.moldau.broker.metrics.MetricSource;
import io.moldau.broker.metrics.RemoteStats;
import io.moldau.broker.metrics.RemoteStats.Counters;
import io.moldau.broker.metrics.RemoteStats.Led;
import io.moldau.broker.metrics.RemoteStats.Requests;
import io.moldau.broker.metrics.SeriesLimit;
import io.moldau.metadata.ClusterImage;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.function.ToDoubleFunction;
import java.util.function.ToLongFunction;

/// The metrics of tiered storage, with Kafka's names where those exist. Only a node with an object
/// store has them. The series of a topic cover the partitions that the node leads.
public final class TieringMetrics extends MetricSource {
    private static final String KAFKA = "kafka_server_brokertopicmetrics_";
    private static final int TOPICS_MAX = 2_000;

    private final Supplier<RemoteStats> source;
    private final Supplier<ClusterImage> image;

    public TieringMetrics(Supplier<RemoteStats> source, Supplier<ClusterImage> image) {
        this.source = source;
        this.image = image;
    }

    @Override
    protected void collect(MetricSink sink, SeriesLimit seriesLimit, long nowNanos) {
        var stats = source.get();
        sizes(sink, seriesLimit.limit("tiered topics", byTopic(stats.byTopic()), TOPICS_MAX));
        counters(
                sink,
                seriesLimit.limit("tiered topic counters", byTopic(stats.topics()), TOPICS_MAX));
        MetricRows<Requests> requests =
                MetricRows.of(stats.requests(), each -> List.of("operation", each.operation()));
        sink.counters(
                "moldau_remote_requests",
                "Requests to the object store, including retries",
                requests,
                each -> (double) each.count());
        sink.counters(
                "moldau_remote_request_errors",
                "Failed requests to the object store",
                requests,
                each -> (double) each.errors());
        sink.counters(
                "moldau_remote_request_bytes",
                "Bytes written to and read from the object store",
                requests,
                each -> (double) each.bytes());
        sink.gauge(
                "moldau_remote_cache_bytes",
                "Disk space of the cache of remote records",
                stats.cacheBytes());
        sink.gauge(
                "moldau_remote_pending_reads",
                "Reads from the object store that run or wait",
                stats.pendingReads());
        sink.gauge(
                "moldau_remote_failing_tasks",
                "Uploads, deletions and checks of the object store that keep failing, plus 1 for a minute after a failed read",
                stats.failures().size());
        sink.gauge(
                "moldau_remote_upload_behind_seconds",
                "Longest time for which a partition's uploads have been due without reducing its lag",
                stats.partitions().stream().mapToLong(Led::behindMs).max().orElse(0) / 1000.0);
        var current = image.get();
        sink.gauge(
                "moldau_remote_brokers_without_store",
                "Running brokers without remote.storage.url while topics are tiered",
                current.tieredLogs().topics().isEmpty()
                        ? 0
                        : CommonSettings.brokersWithoutStore(current).size());
    }

    private static <T> MetricRows<Map.Entry<String, T>> byTopic(Map<String, T> values) {
        return MetricRows.of(values.entrySet(), entry -> List.of("topic", entry.getKey()));
    }

    private static void sizes(MetricSink sink, MetricRows<Map.Entry<String, List<Led>>> rows) {
        sink.gauges(
                KAFKA + "remotelogsizebytes",
                "Bytes in the object store of the tiered partitions that this node leads",
                rows,
                sum(Led::remoteBytes));
        sink.gauges(
                KAFKA + "remotelogmetadatacount",
                "Segments in the object store of the tiered partitions that this node leads",
                rows,
                sum(Led::remoteSegments));
        sink.gauges(
                KAFKA + "remotecopylagbytes",
                "Bytes of the closed segments that are not uploaded yet",
                rows,
                sum(Led::lagBytes));
        sink.gauges(
                KAFKA + "remotecopylagsegments",
                "Closed segments that are not uploaded yet",
                rows,
                sum(Led::lagSegments));
        sink.gauges(
                "moldau_remote_local_bytes",
                "Bytes on the local disks of the tiered partitions that this node leads",
                rows,
                sum(Led::localBytes));
    }

    private static ToDoubleFunction<Map.Entry<String, List<Led>>> sum(ToLongFunction<Led> value) {
        return topic -> (double) topic.getValue().stream().mapToLong(value).sum();
    }

    private static void counters(MetricSink sink, MetricRows<Map.Entry<String, Counters>> rows) {
        sink.counters(
                KAFKA + "remotecopybytes",
                "Record bytes of the committed uploads",
                rows,
                of(Counters::uploadedBytes));
        sink.counters(
                KAFKA + "remotecopyrequests",
                "Attempts to upload a segment",
                rows,
                of(Counters::uploads));
        sink.counters(
                KAFKA + "remotecopyerrors",
                "Failed attempts to upload a segment",
                rows,
                of(Counters::uploadErrors));
        sink.counters(
                KAFKA + "remotefetchbytes",
                "Bytes of remote records sent to consumers",
                rows,
                of(Counters::fetchedBytes));
        sink.counters(
                KAFKA + "remotefetchrequests",
                "Partition fetches that returned remote records or failed to",
                rows,
                of(Counters::fetches));
        sink.counters(
                KAFKA + "remotefetcherrors",
                "Partition fetches of remote records that failed",
                rows,
                of(Counters::fetchErrors));
        sink.counters(
                KAFKA + "remotedeleterequests",
                "Deletions of remote segments",
                rows,
                of(Counters::deletions));
        sink.counters(
                KAFKA + "remotedeleteerrors",
                "Failed attempts to delete remote segments",
                rows,
                of(Counters::deletionErrors));
    }

    private static ToDoubleFunction<Map.Entry<String, Counters>> of(
            ToLongFunction<Counters> value) {
        return topic -> (double) value.applyAsLong(topic.getValue());
    }
}

package io.moldau.broker.telemetry;

import com.google.protobuf.InvalidProtocolBufferException;
import io.moldau.env.Clock;
import io.moldau.env.MemoryAccount;
import io.moldau.log.batch.CodecMissingException;
import io.moldau.log.batch.Decompressor;
import io.moldau.log.batch.MalformedBatchException;
import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.ImageListener;
import io.opentelemetry.proto.metrics.v1.MetricsData;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.CompressionType;

/// Serves client metrics subscriptions and stores the latest values that clients push. The
/// counterpart of Kafka's `ClientMetricsManager`.
///
/// Thread-safe: clients are on different event loops.
public final class ClientTelemetry implements ImageListener {
    private static final int INSTANCES_MAX = 16_384;

    /// The limit for all clients together, which takes about 10 MB.
    static final int SERIES_MAX = 20_000;

    private final Clock clock;
    private final int bytesMax;
    private final MemoryAccount account;
    private final long startNanos;

    /// In access order: the least recently active client comes first. Guarded by this.
    private final Map<Uuid, ClientMetricsInstance> instances = new LinkedHashMap<>(16, 0.75F, true);

    private int seriesCount;
    private volatile ClientMetricsSubscriptions subscriptions = ClientMetricsSubscriptions.NONE;

    /// @param bytesMax the maximum size of a push, `telemetry.max.bytes`
    public ClientTelemetry(Clock clock, int bytesMax, MemoryAccount account) {
        this.account = account;
        this.clock = clock;
        this.bytesMax = bytesMax;
        startNanos = clock.monotonicNanos();
    }

    /// The latest values of all clients, and the number of series dropped because of the limit.
    public record Snapshot(Map<MetricSeries, Double> metrics, int droppedSeries) {}

    /// Loads the subscriptions from the initial metadata image.
    public void start(ClusterImage initialImage) {
        subscriptions = ClientMetricsSubscriptions.of(initialImage);
    }

    @Override
    public void onImageChanged(ClusterImage before, ClusterImage after) {
        if (after.configChangesSince(before).stream()
                .anyMatch(changed -> changed.type() == ConfigResource.Type.CLIENT_METRICS)) {
            subscriptions = ClientMetricsSubscriptions.of(after);
        }
    }

    /// Returns true if the cluster has at least one client metrics subscription.
    public boolean hasSubscriptions() {
        return !subscriptions.isEmpty();
    }

    public int bytesMax() {
        return bytesMax;
    }

    /// Returns the client's subscription, or empty if the request is throttled.
    public synchronized Optional<ResolvedSubscription> getSubscription(TelemetrySender sender) {
        long nowMs = nowMs();
        var instance = instanceFor(sender, nowMs);
        return instance.tryAcceptGet(nowMs)
                ? Optional.of(instance.subscription())
                : Optional.empty();
    }

    /// Validates a push and stores its metrics. Returns the error, or NONE.
    public Errors push(TelemetrySender sender, TelemetryPush push) {
        if (Uuid.RESERVED.contains(sender.instanceId())) {
            return Errors.INVALID_REQUEST;
        }
        var error = validatePush(sender, push);
        if (error != Errors.NONE || !push.metrics().hasRemaining()) {
            return error;
        }
        try {
            var codec = CompressionType.forId(push.compression());
            var bytes = Decompressor.decompress(push.metrics(), codec, bytesMax);
            storeSamples(sender, ClientMetricsParser.parse(sender, MetricsData.parseFrom(bytes)));
            return Errors.NONE;
        } catch (InvalidProtocolBufferException
                | MalformedBatchException
                | CodecMissingException malformed) {
            return Errors.INVALID_RECORD;
        }
    }

    private synchronized Errors validatePush(TelemetrySender sender, TelemetryPush push) {
        long nowMs = nowMs();
        return instanceFor(sender, nowMs).onPush(push, bytesMax, nowMs);
    }

    private synchronized void storeSamples(TelemetrySender sender, List<MetricSample> samples) {
        var instance = instances.get(sender.instanceId());
        if (instance != null) {
            int otherSeries = seriesCount - instance.metrics().size();
            account.release(instance.heapBytes());
            // Series leave a quarter to new clients, which would otherwise evict the others.
            instance.update(
                    samples,
                    SERIES_MAX - otherSeries,
                    account.limitBytes() / 4 * 3 - account.usedBytes());
            account.reserve(instance.heapBytes());
            seriesCount = otherSeries + instance.metrics().size();
        }
    }

    private ClientMetricsInstance instanceFor(TelemetrySender sender, long nowMs) {
        evictExpired(nowMs);
        var current = subscriptions;
        var instance = instances.get(sender.instanceId());
        if (instance == null) {
            instance = new ClientMetricsInstance(sender, current, nowMs);
            instances.put(sender.instanceId(), instance);
        } else {
            account.release(instance.heapBytes());
        }
        instance.onRequest(sender, current, nowMs);
        account.reserve(instance.heapBytes());
        return instance;
    }

    /// Evicts from the head of the map and stops at the first live instance, so an expired instance
    /// with a shorter push interval may be kept for longer.
    private void evictExpired(long nowMs) {
        var oldest = instances.values().iterator();
        while (oldest.hasNext()) {
            var instance = oldest.next();
            if (!instance.isExpired(nowMs)
                    && instances.size() <= INSTANCES_MAX
                    && account.usedBytes() <= account.limitBytes()) {
                return;
            }
            seriesCount -= instance.metrics().size();
            account.release(instance.heapBytes());
            oldest.remove();
        }
    }

    /// Returns the latest values of all clients that have not been evicted.
    public synchronized Snapshot snapshot() {
        evictExpired(nowMs());
        var metrics = new LinkedHashMap<MetricSeries, Double>();
        int droppedSeries = 0;
        for (var instance : instances.values()) {
            metrics.putAll(instance.metrics());
            droppedSeries += instance.droppedSeries();
        }
        return new Snapshot(metrics, droppedSeries);
    }

    /// Returns a short summary of each client's metrics, by source address and port.
    public synchronized Map<String, String> summaries() {
        evictExpired(nowMs());
        return instances.values().stream()
                .filter(instance -> !instance.metrics().isEmpty())
                .collect(
                        Collectors.toMap(
                                instance -> instance.sender().source(),
                                instance -> ClientMetricsSummary.of(instance.metrics()),
                                (_, later) -> later));
    }

    private long nowMs() {
        return TimeUnit.NANOSECONDS.toMillis(clock.monotonicNanos() - startNanos);
    }
}

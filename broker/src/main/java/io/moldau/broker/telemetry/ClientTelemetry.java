package io.moldau.broker.telemetry;

import io.moldau.env.Clock;
import io.moldau.log.batch.CodecMissingException;
import io.moldau.log.batch.MalformedBatchException;
import io.moldau.log.batch.Unpacked;
import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.ImageListener;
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
import org.apache.kafka.shaded.com.google.protobuf.InvalidProtocolBufferException;
import org.apache.kafka.shaded.io.opentelemetry.proto.metrics.v1.MetricsData;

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
    private final long beganNanos;

    /// In access order: the least recently active client comes first. Guarded by this.
    private final Map<Uuid, ClientInstance> instances = new LinkedHashMap<>(16, 0.75F, true);

    private int seriesKept;
    private volatile Subscriptions subscriptions = Subscriptions.NONE;

    /// @param bytesMax the maximum size of a push, `telemetry.max.bytes`
    public ClientTelemetry(Clock clock, int bytesMax) {
        this.clock = clock;
        this.bytesMax = bytesMax;
        beganNanos = clock.monotonicNanos();
    }

    /// The latest values of all clients, and the number of series dropped because of the limit.
    public record Reading(Map<Series, Double> figures, int leftOut) {}

    /// Loads the subscriptions from the initial metadata image.
    public void start(ClusterImage now) {
        subscriptions = Subscriptions.of(now);
    }

    @Override
    public void published(ClusterImage before, ClusterImage after) {
        if (after.configChangesSince(before).stream()
                .anyMatch(changed -> changed.type() == ConfigResource.Type.CLIENT_METRICS)) {
            subscriptions = Subscriptions.of(after);
        }
    }

    /// Returns true if the cluster has at least one client metrics subscription.
    public boolean isWanted() {
        return !subscriptions.isEmpty();
    }

    public int bytesMax() {
        return bytesMax;
    }

    /// Returns the client's subscription, or empty if the request is throttled.
    public synchronized Optional<Wish> ask(Sender sender) {
        long nowMs = nowMs();
        var instance = met(sender, nowMs);
        return instance.mayAsk(nowMs) ? Optional.of(instance.wish()) : Optional.empty();
    }

    /// Validates a push and stores its metrics. Returns the error, or NONE.
    public Errors push(Sender sender, Push push) {
        if (Uuid.RESERVED.contains(sender.instance())) {
            return Errors.INVALID_REQUEST;
        }
        var error = judge(sender, push);
        if (error != Errors.NONE || !push.metrics().hasRemaining()) {
            return error;
        }
        try {
            var codec = CompressionType.forId(push.compression());
            var bytes = Unpacked.bytes(push.metrics(), codec, bytesMax);
            take(sender, FigureReader.read(sender, MetricsData.parseFrom(bytes)));
            return Errors.NONE;
        } catch (InvalidProtocolBufferException
                | MalformedBatchException
                | CodecMissingException unreadable) {
            return Errors.INVALID_RECORD;
        }
    }

    private synchronized Errors judge(Sender sender, Push push) {
        long nowMs = nowMs();
        return met(sender, nowMs).onPush(push, bytesMax, nowMs);
    }

    private synchronized void take(Sender sender, List<Figure> told) {
        var instance = instances.get(sender.instance());
        if (instance != null) {
            int others = seriesKept - instance.figures().size();
            instance.take(told, SERIES_MAX - others);
            seriesKept = others + instance.figures().size();
        }
    }

    private ClientInstance met(Sender sender, long nowMs) {
        forgetTheGone(nowMs);
        var now = subscriptions;
        var instance =
                instances.computeIfAbsent(
                        sender.instance(), _ -> new ClientInstance(sender, now, nowMs));
        instance.meet(sender, now, nowMs);
        return instance;
    }

    /// Evicts from the head of the map and stops at the first live instance, so an expired instance
    /// with a shorter push interval may be kept for longer.
    private void forgetTheGone(long nowMs) {
        var oldest = instances.values().iterator();
        while (oldest.hasNext()) {
            var instance = oldest.next();
            if (!instance.isGone(nowMs) && instances.size() <= INSTANCES_MAX) {
                return;
            }
            seriesKept -= instance.figures().size();
            oldest.remove();
        }
    }

    /// Returns the latest values of all clients that have not been evicted.
    public synchronized Reading read() {
        forgetTheGone(nowMs());
        var figures = new LinkedHashMap<Series, Double>();
        int leftOut = 0;
        for (var instance : instances.values()) {
            figures.putAll(instance.figures());
            leftOut += instance.leftOut();
        }
        return new Reading(figures, leftOut);
    }

    /// Returns a short summary of each client's metrics, by source address and port.
    public synchronized Map<String, String> summaries() {
        forgetTheGone(nowMs());
        return instances.values().stream()
                .filter(instance -> !instance.figures().isEmpty())
                .collect(
                        Collectors.toMap(
                                instance -> instance.sender().source(),
                                instance -> Summary.of(instance.figures()),
                                (_, later) -> later));
    }

    private long nowMs() {
        return TimeUnit.NANOSECONDS.toMillis(clock.monotonicNanos() - beganNanos);
    }
}

package io.moldau.broker.telemetry;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.entry;

import io.moldau.broker.group.InMemoryMetadataStore;
import io.moldau.env.ManualClock;
import io.moldau.env.MemoryAccount;
import io.moldau.metadata.MetadataCommand.AlterConfigs;
import io.moldau.metadata.MetadataCommand.ConfigChange;
import io.opentelemetry.proto.common.v1.AnyValue;
import io.opentelemetry.proto.common.v1.KeyValue;
import io.opentelemetry.proto.metrics.v1.AggregationTemporality;
import io.opentelemetry.proto.metrics.v1.Gauge;
import io.opentelemetry.proto.metrics.v1.Metric;
import io.opentelemetry.proto.metrics.v1.MetricsData;
import io.opentelemetry.proto.metrics.v1.NumberDataPoint;
import io.opentelemetry.proto.metrics.v1.ResourceMetrics;
import io.opentelemetry.proto.metrics.v1.ScopeMetrics;
import io.opentelemetry.proto.metrics.v1.Sum;
import io.opentelemetry.proto.resource.v1.Resource;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.zip.GZIPOutputStream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;

/// The expected responses are those of Apache Kafka 4.3.1. The tests of stored metrics cover
/// behavior that is specific to Moldau.
class ClientTelemetryTest {
    private static final int INTERVAL_MS = 1_000;
    private static final int BYTES_MAX = 10_000;
    private static final byte PLAIN = 0;
    private static final byte GZIP = 1;

    private final ManualClock clock = new ManualClock();
    private final InMemoryMetadataStore metadata = new InMemoryMetadataStore();
    private final MemoryAccount account = MemoryAccount.unlimited();
    private final ClientTelemetry telemetry = new ClientTelemetry(clock, BYTES_MAX, account);

    private static TelemetrySender sender(Uuid instance, String clientId) {
        var address = new InetSocketAddress(InetAddress.getLoopbackAddress(), 50_000);
        return new TelemetrySender(instance, clientId, "apache-kafka-java", "4.4.0", address);
    }

    private static TelemetrySender newSender() {
        return sender(Uuid.randomUuid(), "billing-1");
    }

    private void subscribe(String name, String... settings) {
        var before = metadata.image();
        var changes =
                IntStream.range(0, settings.length / 2)
                        .mapToObj(i -> ConfigChange.set(settings[2 * i], settings[2 * i + 1]))
                        .toList();
        var resource = new ConfigResource(ConfigResource.Type.CLIENT_METRICS, name);
        metadata.submit(new AlterConfigs(resource, changes, true)).join();
        telemetry.onImageChanged(before, metadata.image());
    }

    private void subscribe() {
        subscribe("all", "metrics", "*", "interval.ms", "" + INTERVAL_MS);
    }

    private ResolvedSubscription subscriptionOf(TelemetrySender sender) {
        return telemetry.getSubscription(sender).orElseThrow();
    }

    private Errors push(
            TelemetrySender sender, int subscriptionId, byte compression, byte[] metrics) {
        return telemetry.push(
                sender,
                new TelemetryPush(subscriptionId, false, compression, ByteBuffer.wrap(metrics)));
    }

    private Errors pushTerminating(TelemetrySender sender, int subscriptionId) {
        return telemetry.push(
                sender, new TelemetryPush(subscriptionId, true, PLAIN, ByteBuffer.allocate(0)));
    }

    private static byte[] metrics(Metric... metrics) {
        return MetricsData.newBuilder()
                .addResourceMetrics(
                        ResourceMetrics.newBuilder()
                                .addScopeMetrics(
                                        ScopeMetrics.newBuilder().addAllMetrics(List.of(metrics))))
                .build()
                .toByteArray();
    }

    private static Metric gauge(String name, double value, String... label) {
        var point = NumberDataPoint.newBuilder().setAsDouble(value);
        for (int i = 0; i < label.length; i += 2) {
            point.addAttributes(label(label[i], label[i + 1]));
        }
        return Metric.newBuilder()
                .setName(name)
                .setGauge(Gauge.newBuilder().addDataPoints(point))
                .build();
    }

    private static KeyValue.Builder label(String name, String value) {
        return KeyValue.newBuilder()
                .setKey(name)
                .setValue(AnyValue.newBuilder().setStringValue(value));
    }

    private static Metric deltaSum(String name, long value) {
        return Metric.newBuilder()
                .setName(name)
                .setSum(
                        Sum.newBuilder()
                                .setIsMonotonic(true)
                                .setAggregationTemporality(
                                        AggregationTemporality.AGGREGATION_TEMPORALITY_DELTA)
                                .addDataPoints(NumberDataPoint.newBuilder().setAsInt(value)))
                .build();
    }

    /// Returns the latest values by metric name.
    private Map<String, Double> latestValues() {
        return telemetry.snapshot().metrics().entrySet().stream()
                .collect(Collectors.toMap(each -> each.getKey().name(), Map.Entry::getValue));
    }

    @Test
    void clientsWithLongIdsStayWithinTheAccount() {
        account.setLimitBytes(100_000);
        var address = new InetSocketAddress(InetAddress.getLoopbackAddress(), 1);

        for (int i = 0; i < 100; i++) {
            var _ =
                    telemetry.getSubscription(
                            new TelemetrySender(
                                    new Uuid(1, i), "c".repeat(30_000), "java", "1", address));
        }

        assertThat(account.usedBytes()).isBetween(60_000L, 131_000L);
    }

    @Test
    void reportsWhetherASubscriptionExists() {
        boolean before = telemetry.hasSubscriptions();
        subscribe();

        assertThat(before).isFalse();
        assertThat(telemetry.hasSubscriptions()).isTrue();
    }

    @Test
    void mergesAllMatchingSubscriptions() {
        subscribe("a", "metrics", "org.a,org.b", "interval.ms", "2000");
        subscribe("b", "metrics", "org.b,org.c", "match", "client_id=billing-.*");
        subscribe("c", "metrics", "org.d", "match", "client_id=billing", "interval.ms", "100");

        var subscription = subscriptionOf(newSender());

        assertThat(subscription.metrics()).containsExactly("org.a", "org.b", "org.c");
        assertThat(subscription.intervalMs()).isEqualTo(2000);
    }

    @Test
    void requestsAllMetricsIfOneSubscriptionDoes() {
        subscribe("a", "metrics", "org.a");
        subscribe("b", "metrics", "org.b,*");

        assertThat(subscriptionOf(newSender()).metrics()).containsExactly("*");
    }

    @Test
    void requestsNoMetricsAtTheDefaultIntervalWithoutASubscription() {
        assertThat(subscriptionOf(newSender()))
                .matches(subscription -> subscription.metrics().isEmpty());
        assertThat(subscriptionOf(newSender()).intervalMs()).isEqualTo(300_000);
    }

    @Test
    void throttlesASecondRequestWithinTheInterval() {
        subscribe();
        var sender = newSender();
        int id = subscriptionOf(sender).id();

        assertThat(telemetry.getSubscription(sender)).isEmpty();
        clock.advance(1);
        assertThat(push(sender, id, PLAIN, metrics())).isEqualTo(Errors.NONE);
        assertThat(push(sender, id, PLAIN, metrics())).isEqualTo(Errors.THROTTLING_QUOTA_EXCEEDED);
        clock.advance(INTERVAL_MS);
        assertThat(push(sender, id, PLAIN, metrics())).isEqualTo(Errors.NONE);
    }

    @Test
    void rejectsAStaleSubscriptionIdAfterAChange() {
        subscribe();
        var sender = newSender();
        int id = subscriptionOf(sender).id();
        clock.advance(1);
        subscribe("more", "metrics", "org.a");

        var error = push(sender, id, PLAIN, metrics());

        assertThat(error).isEqualTo(Errors.UNKNOWN_SUBSCRIPTION_ID);
        assertThat(subscriptionOf(sender).id()).isNotEqualTo(id);
    }

    @Test
    void anotherNodeAcceptsTheSubscriptionId() {
        subscribe();
        var other = new ClientTelemetry(clock, BYTES_MAX, MemoryAccount.unlimited());
        other.start(metadata.image());
        var sender = newSender();
        int id = subscriptionOf(sender).id();

        var error = other.push(sender, new TelemetryPush(id, false, PLAIN, ByteBuffer.allocate(0)));

        assertThat(error).isEqualTo(Errors.NONE);
    }

    @Test
    void rejectsPushesAfterATerminatingPush() {
        subscribe();
        var sender = newSender();
        int id = subscriptionOf(sender).id();
        clock.advance(1);
        push(sender, id, PLAIN, metrics());

        assertThat(pushTerminating(sender, id)).isEqualTo(Errors.NONE);
        assertThat(pushTerminating(sender, id)).isEqualTo(Errors.INVALID_REQUEST);
        clock.advance(INTERVAL_MS);
        assertThat(push(sender, id, PLAIN, metrics())).isEqualTo(Errors.INVALID_REQUEST);
    }

    @Test
    void rejectsInvalidPushes() throws IOException {
        subscribe();
        var zeros = new ByteArrayOutputStream();
        try (var gzip = new GZIPOutputStream(zeros)) {
            gzip.write(new byte[BYTES_MAX + 1]);
        }
        byte[] junk = {1, 2, 3, 4, 5, 99};

        assertThat(pushFromNewClient(GZIP, junk)).isEqualTo(Errors.INVALID_RECORD);
        assertThat(pushFromNewClient(PLAIN, junk)).isEqualTo(Errors.INVALID_RECORD);
        assertThat(pushFromNewClient(GZIP, zeros.toByteArray())).isEqualTo(Errors.INVALID_RECORD);
        assertThat(pushFromNewClient((byte) 9, junk))
                .isEqualTo(Errors.UNSUPPORTED_COMPRESSION_TYPE);
        assertThat(pushFromNewClient(PLAIN, new byte[BYTES_MAX + 1]))
                .isEqualTo(Errors.TELEMETRY_TOO_LARGE);
        assertThat(push(sender(Uuid.ZERO_UUID, ""), 0, PLAIN, junk))
                .isEqualTo(Errors.INVALID_REQUEST);
    }

    private Errors pushFromNewClient(byte compression, byte[] metrics) {
        var sender = newSender();
        int id = subscriptionOf(sender).id();
        clock.advance(1);
        return push(sender, id, compression, metrics);
    }

    @Test
    void accumulatesDeltasAndReplacesGauges() {
        subscribe();
        var sender = newSender();
        int id = subscriptionOf(sender).id();
        clock.advance(1);
        push(
                sender,
                id,
                PLAIN,
                metrics(
                        deltaSum("org.apache.kafka.producer.sent.total", 5),
                        gauge("org.apache.kafka.producer.old", 1),
                        gauge("org.apache.kafka.producer.queue", 1)));
        clock.advance(INTERVAL_MS);

        push(
                sender,
                id,
                PLAIN,
                metrics(
                        deltaSum("org.apache.kafka.producer.sent.total", 2),
                        gauge("org.apache.kafka.producer.queue", 3)));

        assertThat(latestValues())
                .containsOnly(
                        entry("org_apache_kafka_producer_sent", 7.0),
                        entry("org_apache_kafka_producer_queue", 3.0));
    }

    @Test
    void aClientCannotSpoofAnotherClientOrANodeMetric() {
        subscribe();
        var instance = Uuid.randomUuid();
        var sender = sender(instance, "billing");
        int id = subscriptionOf(sender).id();
        clock.advance(1);

        push(
                sender,
                id,
                PLAIN,
                metrics(gauge("kafka_brokers", 9, "client_id", "other", "__name__", "up")));

        assertThat(telemetry.snapshot().metrics())
                .containsOnlyKeys(
                        new MetricSeries(
                                "client_kafka_brokers",
                                false,
                                List.of(
                                        "client_id",
                                        "billing",
                                        "client_instance_id",
                                        instance.toString(),
                                        "x__name__",
                                        "up")));
    }

    @Test
    void countersContinueWhenAMemberRejoins() {
        subscribe();
        var sender = newSender();
        int id = subscriptionOf(sender).id();
        for (var memberId : List.of("first", "second")) {
            clock.advance(INTERVAL_MS);
            push(
                    sender,
                    id,
                    PLAIN,
                    ofMember(memberId, deltaSum("org.apache.kafka.consumer.read", 5)));
        }

        assertThat(latestValues()).containsOnly(entry("org_apache_kafka_consumer_read", 10.0));
    }

    private static byte[] ofMember(String memberId, Metric metric) {
        return MetricsData.newBuilder()
                .addResourceMetrics(
                        ResourceMetrics.newBuilder()
                                .setResource(
                                        Resource.newBuilder()
                                                .addAttributes(label("group_member_id", memberId)))
                                .addScopeMetrics(ScopeMetrics.newBuilder().addMetrics(metric)))
                .build()
                .toByteArray();
    }

    @Test
    void evictsAnInactiveClient() {
        subscribe();
        var sender = newSender();
        int id = subscriptionOf(sender).id();
        clock.advance(1);
        push(sender, id, PLAIN, metrics(gauge("org.apache.kafka.producer.queue", 1)));
        var before = latestValues();
        clock.advance(60_001);

        assertThat(before).hasSize(1);
        assertThat(latestValues()).isEmpty();
    }
}

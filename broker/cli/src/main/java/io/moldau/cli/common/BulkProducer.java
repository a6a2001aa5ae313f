package io.moldau.cli.common;

import io.moldau.broker.client.ClusterClient;
import io.moldau.env.HostPort;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import org.apache.kafka.clients.producer.Callback;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerConfig;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.PartitionInfo;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.config.TopicConfig;
import org.apache.kafka.common.message.DescribeConfigsRequestData;
import org.apache.kafka.common.message.DescribeConfigsRequestData.DescribeConfigsResource;
import org.apache.kafka.common.message.DescribeConfigsResponseData;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/// Produces the input of a command to one topic, and enlarges the batches if the input is large.
///
/// It starts with Kafka's `batch.size`, which every topic accepts and which spreads a small or slow
/// input over the partitions. A producer cannot change that setting, so a second one takes over
/// after all records of the first have their results. That keeps the order.
///
/// Only [#partitions()] may be called by other threads.
@NullMarked
public final class BulkProducer implements AutoCloseable {
    /// The batches grow if this many bytes are acknowledged within [#PERIOD]. On a slower
    /// connection, a large request could reach `request.timeout.ms`.
    private static final int PERIOD_BYTES_MIN = 1 << 20;

    private static final Duration PERIOD = Duration.ofSeconds(2);

    private static final int BATCH_BYTES_DEFAULT = 16 << 10;

    /// The default of `max.message.bytes`, rounded down.
    private static final int TOPIC_LIMIT_MAX = 1 << 20;

    /// Lets a large batch fill. A line that follows a large input waits for this long.
    private static final int LINGER_MS = 25;

    /// Each partition has an open batch, and one request can carry all of them. This is Kafka's
    /// default of `max.request.size`, which brokers accept.
    private static final int ALL_BATCHES_BYTES_MAX = 1 << 20;

    /// A batch can exceed `batch.size`, because the producer only estimates its compressed size,
    /// and the topic may have another compression type.
    private static final int MARGIN = 2;

    private static final int COMPRESSED_MARGIN = 16;

    private static final int DESCRIBE_CONFIGS_VERSION_MAX = 4;

    private final Map<Object, Object> settings = new HashMap<>();
    private final String topic;
    private volatile Producer<byte[], byte[]> producer;
    private boolean isBatchSizeFinal;
    private long periodStartNanos = System.nanoTime();
    private long periodBytes;

    /// @param settings as for [ByteClients#producer]. The batches are not enlarged if they have
    ///   `batch.size`, or a limit that batches must fit in
    public BulkProducer(Map<?, ?> settings, String topic) {
        this.settings.putAll(settings);
        this.topic = topic;
        // A fixed buffer takes a large request in pieces, and Java copies the whole rest for each.
        this.settings.putIfAbsent(ProducerConfig.SEND_BUFFER_CONFIG, -1);
        isBatchSizeFinal = !mayEnlargeBatches(settings);
        producer = ByteClients.producer(this.settings);
    }

    static boolean mayEnlargeBatches(Map<?, ?> settings) {
        var acks = text(settings, ProducerConfig.ACKS_CONFIG, "all");
        boolean isIdempotent =
                (acks.equals("all") || acks.equals("-1"))
                        && text(settings, ProducerConfig.ENABLE_IDEMPOTENCE_CONFIG, "true")
                                .equals("true")
                        && !text(settings, ProducerConfig.RETRIES_CONFIG, "").equals("0");
        // With acks=0, the second producer could overtake records that the leader has yet to read.
        // A compressed batch can exceed any margin, and only sequence numbers keep its parts in
        // order.
        return !acks.equals("0")
                && (isIdempotent || !isCompressed(settings))
                && !settings.containsKey(ProducerConfig.BATCH_SIZE_CONFIG)
                && !settings.containsKey(ProducerConfig.BUFFER_MEMORY_CONFIG)
                && !settings.containsKey(ProducerConfig.MAX_REQUEST_SIZE_CONFIG);
    }

    private static boolean isCompressed(Map<?, ?> settings) {
        return !text(settings, ProducerConfig.COMPRESSION_TYPE_CONFIG, "none").equals("none");
    }

    private static String text(Map<?, ?> settings, String name, String byDefault) {
        return Objects.toString(settings.get(name), byDefault).strip().toLowerCase(Locale.ROOT);
    }

    /// Commands use [ProduceResults#send].
    void send(ProducerRecord<byte[], byte[]> record, Callback callback) {
        var _ = producer.send(record, callback);
        if (!isBatchSizeFinal
                && (periodBytes += DeadlineProducer.sizeOf(record)) >= PERIOD_BYTES_MIN) {
            endPeriod();
        }
    }

    private void endPeriod() {
        // The flush would let a partition without a leader hold up the others.
        if (isWithinPeriod() && OfflinePartitions.of(partitions()).partitions().isEmpty()) {
            flush();
            if (isWithinPeriod()) {
                enlargeBatches();
            }
        }
        periodStartNanos = System.nanoTime();
        periodBytes = 0;
    }

    private boolean isWithinPeriod() {
        return System.nanoTime() - periodStartNanos < PERIOD.toNanos();
    }

    /// All records must have their results.
    private void enlargeBatches() {
        isBatchSizeFinal = true;
        var partitions = partitions();
        int batchBytes =
                batchBytes(
                        findTopicLimit(partitions.getFirst().leader()),
                        partitions.size(),
                        isCompressed(settings));
        if (batchBytes > BATCH_BYTES_DEFAULT) {
            settings.put(ProducerConfig.BATCH_SIZE_CONFIG, batchBytes);
            settings.putIfAbsent(ProducerConfig.LINGER_MS_CONFIG, LINGER_MS);
            var first = producer;
            try {
                producer = ByteClients.producer(settings);
            } catch (KafkaException _) {
                return; // The user's delivery.timeout.ms may leave no time to linger.
            }
            first.close();
        }
    }

    /// @param topicLimit the size of the largest batch that the topic accepts
    private static int batchBytes(int topicLimit, int partitionCount, boolean isCompressed) {
        return Math.min(
                Math.min(topicLimit, TOPIC_LIMIT_MAX) / (isCompressed ? COMPRESSED_MARGIN : MARGIN),
                ALL_BATCHES_BYTES_MAX / partitionCount);
    }

    /// Returns 0 if the limit is unknown, as it is to a user without DescribeConfigs on the topic.
    ///
    /// @param leader that of a partition, because a bootstrap server may not respond
    private int findTopicLimit(@Nullable Node leader) {
        if (leader == null || leader.isEmpty()) {
            return 0;
        }
        var names = List.of(TopicConfig.MAX_MESSAGE_BYTES_CONFIG, TopicConfig.SEGMENT_BYTES_CONFIG);
        var resource =
                new DescribeConfigsResource()
                        .setResourceType(ConfigResource.Type.TOPIC.id())
                        .setResourceName(topic)
                        .setConfigurationKeys(names);
        try (var cluster = new ClusterClient(settings)) {
            var response =
                    cluster.send(
                            new HostPort(leader.host(), leader.port()),
                            new DescribeConfigsRequestData().setResources(List.of(resource)),
                            DESCRIBE_CONFIGS_VERSION_MAX,
                            DescribeConfigsResponseData.class);
            var limits =
                    response.results().stream()
                            .flatMap(result -> result.configs().stream())
                            .filter(config ->
                                    names.contains(config.name()) && config.value() != null)
                            .map(config -> Integer.valueOf(config.value().strip()))
                            .toList();
            return limits.size() == names.size() ? Math.min(limits.get(0), limits.get(1)) : 0;
        } catch (IOException | KafkaException | NumberFormatException _) {
            return 0; // The producer reports a failure that affects the records.
        }
    }

    /// See [Producer#partitionsFor].
    public List<PartitionInfo> partitions() {
        return producer.partitionsFor(topic);
    }

    public void flush() {
        producer.flush();
    }

    @Override
    public void close() {
        producer.close();
    }
}

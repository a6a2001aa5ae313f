package io.moldau.cli.common;

import java.util.Map;
import java.util.Properties;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerConfig;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;

/// Creates Kafka clients whose keys and values are byte arrays.
public final class ByteClients {
    /// The defaults of the broker's `socket.request.max.bytes` and `max.decompressed.batch.bytes`,
    /// which bound a record whatever its topic allows.
    private static final int RECORD_BYTES_MAX = 100 << 20;

    /// The default of `buffer.memory`. On a slow or throttled connection, the small records of a
    /// longer queue would reach `delivery.timeout.ms`.
    private static final int QUEUED_BYTES_MAX = 32 << 20;

    private ByteClients() {}

    /// Returns a producer that leaves the size of a record to the broker, unless `settings` limit
    /// it. Kafka's defaults reject more than 1 MiB before compression.
    public static KafkaProducer<byte[], byte[]> producer(Map<?, ?> settings) {
        var properties = properties(settings);
        properties.putIfAbsent(ProducerConfig.MAX_REQUEST_SIZE_CONFIG, RECORD_BYTES_MAX);
        var requestBytes =
                (Integer)
                        ConfigDef.parseType(
                                ProducerConfig.MAX_REQUEST_SIZE_CONFIG,
                                properties.get(ProducerConfig.MAX_REQUEST_SIZE_CONFIG),
                                ConfigDef.Type.INT);
        // A record must also fit in the buffer, which is allocated only as it fills.
        if (requestBytes > QUEUED_BYTES_MAX
                && !properties.containsKey(ProducerConfig.BUFFER_MEMORY_CONFIG)) {
            properties.put(ProducerConfig.BUFFER_MEMORY_CONFIG, requestBytes.longValue());
            return new DeadlineProducer(properties, QUEUED_BYTES_MAX);
        }
        return new DeadlineProducer(properties, Long.MAX_VALUE);
    }

    /// A consumer needs no higher limit: a fetch returns its first batch in full (KIP-74).
    public static KafkaConsumer<byte[], byte[]> consumer(Map<?, ?> settings) {
        return new KafkaConsumer<>(
                properties(settings), new ByteArrayDeserializer(), new ByteArrayDeserializer());
    }

    public static KafkaShareConsumer<byte[], byte[]> shareConsumer(Map<?, ?> settings) {
        return new KafkaShareConsumer<>(
                properties(settings), new ByteArrayDeserializer(), new ByteArrayDeserializer());
    }

    private static Properties properties(Map<?, ?> settings) {
        var properties = new Properties();
        properties.putAll(settings);
        return properties;
    }
}

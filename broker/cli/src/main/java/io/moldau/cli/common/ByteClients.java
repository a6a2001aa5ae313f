package io.moldau.cli.common;

import java.util.Map;
import java.util.Properties;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/// Creates Kafka clients whose keys and values are byte arrays.
public final class ByteClients {
    private ByteClients() {}

    public static KafkaProducer<byte[], byte[]> producer(Map<?, ?> settings) {
        return new KafkaProducer<>(
                properties(settings), new ByteArraySerializer(), new ByteArraySerializer());
    }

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

package io.moldau.cli.aot;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/// A topic with three replicas in the training cluster, and its clients.
record TrainingTopic(String brokers, String name) {
    private static final int PARTITIONS = 6;

    /// Long enough that its length takes two bytes, like that of most records.
    private static final byte[] VALUE = new byte[200];

    private static final byte[] KEY = new byte[8];

    static TrainingTopic create(String brokers, String name) {
        TrainingCommands.run(
                "topics create %s --partitions %s --replication-factor 3 -b %s"
                        .formatted(name, PARTITIONS, brokers));
        return new TrainingTopic(brokers, name);
    }

    List<TopicPartition> partitions() {
        return IntStream.range(0, PARTITIONS).mapToObj(i -> new TopicPartition(name, i)).toList();
    }

    Producer<byte[], byte[]> producer(Map<String, ?> settings) {
        return new KafkaProducer<>(
                withBrokers(settings), new ByteArraySerializer(), new ByteArraySerializer());
    }

    /// Returns a consumer at the end of all partitions.
    Consumer<byte[], byte[]> consumer(Map<String, ?> settings) {
        var consumer =
                new KafkaConsumer<>(
                        withBrokers(settings),
                        new ByteArrayDeserializer(),
                        new ByteArrayDeserializer());
        consumer.assign(partitions());
        consumer.seekToEnd(partitions());
        partitions().forEach(consumer::position);
        return consumer;
    }

    /// Sends one record to each partition, half of them with a key.
    void sendToAll(Producer<byte[], byte[]> producer) {
        for (int partition = 0; partition < PARTITIONS; partition++) {
            var key = partition % 2 == 0 ? KEY : null;
            var _ = producer.send(new ProducerRecord<>(name, partition, key, VALUE));
        }
    }

    private Map<String, Object> withBrokers(Map<String, ?> settings) {
        var all = new HashMap<String, Object>(settings);
        all.put("bootstrap.servers", brokers);
        return all;
    }
}

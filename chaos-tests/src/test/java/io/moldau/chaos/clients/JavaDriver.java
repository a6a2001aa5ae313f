package io.moldau.chaos.clients;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Future;
import java.util.stream.Collectors;
import org.apache.kafka.clients.consumer.ConsumerGroupMetadata;
import org.apache.kafka.clients.consumer.ConsumerRebalanceListener;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.RebalanceInProgressException;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/// The driver for `kafka-clients`. It is compiled once and runs against every version from 2.5 on.
final class JavaDriver extends ClientDriver {
    private final Map<String, Object> consumerOverrides = new HashMap<>();
    private Member member;

    private JavaDriver(String bootstrap) {
        super(bootstrap);
    }

    /// @param arguments the bootstrap address, then `key=value` settings for the consumer
    public static void main(String[] arguments) throws IOException {
        var driver = new JavaDriver(arguments[0]);
        for (int i = 1; i < arguments.length; i++) {
            var setting = arguments[i].split("=", 2);
            driver.consumerOverrides.put(setting[0], setting[1]);
        }
        driver.runCommandLoop();
    }

    @Override
    void produce(String topic, String codec, long from, int count) throws Exception {
        var settings = new HashMap<String, Object>();
        settings.put("bootstrap.servers", bootstrap);
        settings.put("compression.type", codec);
        settings.put("acks", "all");
        settings.put(
                "enable.idempotence",
                "true"); // Not the default before 3.0; without it, a retry may reorder records.
        settings.put("linger.ms", "5");
        try (var producer =
                new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer())) {
            var sends = new ArrayList<Future<?>>(count);
            for (long i = from; i < from + count; i++) {
                sends.add(producer.send(new ProducerRecord<>(topic, keyOf(i), valueOf(i))));
            }
            producer.flush();
            for (var send : sends) {
                send.get();
            }
        }
    }

    @Override
    String transact(String topic, String group) throws Exception {
        try (var consumer = newConsumer(group);
                var producer = newTransactionalProducer(topic)) {
            producer.initTransactions();
            transact(producer, topic, 0, consumer.groupMetadata(), 5);
            producer.commitTransaction();
            transact(producer, topic, 10, consumer.groupMetadata(), 9);
            producer.abortTransaction();
            transact(producer, topic, 20, consumer.groupMetadata(), 7);
            try (var successor = newTransactionalProducer(topic)) {
                successor.initTransactions();
            }
            if (tryCommit(producer)) {
                throw new IllegalStateException("a fenced producer committed its transaction");
            }
            return null;
        }
    }

    private static boolean tryCommit(KafkaProducer<String, String> producer) {
        try {
            producer.commitTransaction();
            return true;
        } catch (KafkaException fenced) {
            return false;
        }
    }

    private void transact(
            KafkaProducer<String, String> producer,
            String topic,
            long from,
            ConsumerGroupMetadata group,
            long offset)
            throws Exception {
        producer.beginTransaction();
        var sends = new ArrayList<Future<?>>();
        for (long i = from; i < from + 10; i++) {
            sends.add(producer.send(new ProducerRecord<>(topic, keyOf(i), valueOf(i))));
        }
        for (var send : sends) {
            send.get();
        }
        producer.sendOffsetsToTransaction(
                Map.of(new TopicPartition(topic, 0), new OffsetAndMetadata(offset)), group);
    }

    private KafkaProducer<String, String> newTransactionalProducer(String topic) {
        var settings = new HashMap<String, Object>();
        settings.put("bootstrap.servers", bootstrap);
        settings.put("transactional.id", topic);
        return new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer());
    }

    @Override
    void join(String group, List<String> topics) {
        member = new Member(newConsumer(group), topics);
        member.start();
    }

    private KafkaConsumer<String, String> newConsumer(String group) {
        var settings = new HashMap<String, Object>();
        settings.put("bootstrap.servers", bootstrap);
        settings.put("group.id", group);
        settings.put("auto.offset.reset", "earliest");
        settings.put("enable.auto.commit", "false");
        // KIP-848: group settings.
        if (!"consumer".equals(consumerOverrides.get("group.protocol"))) {
            settings.put("heartbeat.interval.ms", "300");
            settings.put("session.timeout.ms", "30000");
        }
        settings.putAll(consumerOverrides);
        return new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer());
    }

    @Override
    void leave() throws InterruptedException {
        member.leaving = true;
        member.join();
    }

    /// Runs one consumer on a dedicated thread, because the consumer is not thread-safe.
    private static final class Member extends Thread implements ConsumerRebalanceListener {
        private final KafkaConsumer<String, String> consumer;
        private final List<String> topics;
        private final Map<TopicPartition, OffsetAndMetadata> uncommitted = new HashMap<>();
        private volatile boolean leaving;

        private Member(KafkaConsumer<String, String> consumer, List<String> topics) {
            this.consumer = consumer;
            this.topics = topics;
        }

        @Override
        public void run() {
            try (consumer) {
                consumer.subscribe(topics, this);
                while (!leaving || !uncommitted.isEmpty()) {
                    consume();
                }
            } catch (RuntimeException e) {
                emit("failed", String.valueOf(e).replace('\n', ' '));
            }
        }

        private void consume() {
            var polled = consumer.poll(Duration.ofMillis(POLL_MS));
            for (var record : polled) {
                var number = recordNumber(record.value());
                emit(
                        "record",
                        record.topic(),
                        record.partition(),
                        record.offset(),
                        record.key(),
                        number);
                uncommitted.put(
                        new TopicPartition(record.topic(), record.partition()),
                        new OffsetAndMetadata(record.offset() + 1));
            }
            try {
                commit();
            } catch (RebalanceInProgressException retriedAfterTheNextPoll) {
                // A cooperative member receives records during a rebalance, but cannot commit.
            }
        }

        private void commit() {
            if (!uncommitted.isEmpty()) {
                consumer.commitSync(Map.copyOf(uncommitted));
                uncommitted.forEach((tp, position) ->
                        emit("committed", tp.topic(), tp.partition(), position.offset()));
                uncommitted.clear();
            }
        }

        @Override
        public void onPartitionsAssigned(Collection<TopicPartition> added) {
            emitAssignment();
        }

        @Override
        public void onPartitionsRevoked(Collection<TopicPartition> revoked) {
            commit();
            emit("revoked", format(revoked));
        }

        private void emitAssignment() {
            emit("assigned", format(consumer.assignment()));
        }

        private static String format(Collection<TopicPartition> partitions) {
            return partitions.stream()
                    .map(TopicPartition::toString)
                    .sorted()
                    .collect(Collectors.joining(","));
        }
    }
}

package io.moldau.chaos.clients;

import java.util.Map;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.springframework.kafka.core.DefaultKafkaConsumerFactory;
import org.springframework.kafka.core.DefaultKafkaProducerFactory;
import org.springframework.kafka.core.KafkaTemplate;
import org.springframework.kafka.listener.BatchMessageListener;
import org.springframework.kafka.listener.ConcurrentMessageListenerContainer;
import org.springframework.kafka.listener.ContainerProperties;
import org.springframework.kafka.listener.DefaultAfterRollbackProcessor;
import org.springframework.kafka.listener.MessageListener;
import org.springframework.kafka.transaction.KafkaTransactionManager;
import org.springframework.util.backoff.FixedBackOff;

/// A typical spring-kafka service that forwards records, committing the consumed offsets and the
/// output in one transaction.
final class SpringForwardingService {
    private static final int THREADS = 2;

    private SpringForwardingService() {}

    /// @param arguments the bootstrap address, the input topic, the output topic and the maximum
    ///   number of records per transaction
    public static void main(String[] arguments) {
        var bootstrap = arguments[0];
        int recordsPerTransaction = Integer.parseInt(arguments[3]);
        var producers =
                new DefaultKafkaProducerFactory<>(
                        Map.of("bootstrap.servers", bootstrap),
                        new StringSerializer(),
                        new StringSerializer());
        producers.setTransactionIdPrefix("forwarding-" + arguments[1] + "-");
        var template = new KafkaTemplate<>(producers);

        var properties = new ContainerProperties(arguments[1]);
        properties.setGroupId("forwarding-" + arguments[1]);
        properties.setKafkaAwareTransactionManager(new KafkaTransactionManager<>(producers));
        MessageListener<String, String> recordListener =
                record -> forward(record, template, arguments[2]);
        BatchMessageListener<String, String> batchListener =
                records -> records.forEach(recordListener::onMessage);
        properties.setMessageListener(recordsPerTransaction == 1 ? recordListener : batchListener);
        if (recordsPerTransaction > 1) {
            properties.getKafkaConsumerProperties().setProperty("max.poll.records", arguments[3]);
        }

        var container = new ConcurrentMessageListenerContainer<>(consumers(bootstrap), properties);
        container.setConcurrency(THREADS);
        // By default, Spring skips a record after ten failed attempts.
        container.setAfterRollbackProcessor(
                new DefaultAfterRollbackProcessor<>(
                        new FixedBackOff(200, FixedBackOff.UNLIMITED_ATTEMPTS)));
        Runtime.getRuntime().addShutdownHook(new Thread(container::stop));
        container.start();
    }

    private static DefaultKafkaConsumerFactory<String, String> consumers(String bootstrap) {
        return new DefaultKafkaConsumerFactory<>(
                Map.of(
                        "bootstrap.servers",
                        bootstrap,
                        "auto.offset.reset",
                        "earliest",
                        "isolation.level",
                        "read_committed",
                        "session.timeout.ms",
                        "10000"),
                new StringDeserializer(),
                new StringDeserializer());
    }

    private static void forward(
            ConsumerRecord<String, String> record,
            KafkaTemplate<String, String> template,
            String target) {
        var _ = template.send(target, record.key(), record.value());
    }
}

package io.moldau.chaos.clients;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Future;
import java.util.logging.Handler;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import java.util.regex.Pattern;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.env.MapPropertySource;
import org.springframework.kafka.annotation.EnableKafka;
import org.springframework.kafka.annotation.KafkaListener;
import org.springframework.kafka.config.ConcurrentKafkaListenerContainerFactory;
import org.springframework.kafka.core.DefaultKafkaConsumerFactory;
import org.springframework.kafka.core.DefaultKafkaProducerFactory;
import org.springframework.kafka.core.KafkaTemplate;
import org.springframework.kafka.listener.ContainerProperties.AckMode;
import org.springframework.kafka.support.Acknowledgment;

/// The driver for spring-kafka: a `KafkaTemplate` and a `@KafkaListener` in an application context.
///
/// The assignment is parsed from the line that Spring logs, because that line is what Spring's
/// users see.
final class SpringDriver extends ClientDriver {
    private static final Logger SPRING_LOGGER = Logger.getLogger("org.springframework.kafka");
    private static final Pattern REBALANCE =
            Pattern.compile(".*: partitions (assigned|revoked): \\[(.*)]");

    private final Settings common;
    private AnnotationConfigApplicationContext context;

    private SpringDriver(String bootstrap, Settings common) {
        super(bootstrap);
        this.common = common;
    }

    /// The settings common to all clients of the application.
    record Settings(Map<String, Object> values) {
        private Map<String, Object> with(Map<String, Object> overrides) {
            var all = new HashMap<>(values);
            all.putAll(overrides);
            return all;
        }
    }

    /// @param arguments the bootstrap address, then `key=value` settings for all clients
    public static void main(String[] arguments) throws IOException {
        SPRING_LOGGER.addHandler(new RebalanceLogHandler());
        var settings = new HashMap<String, Object>();
        for (int i = 1; i < arguments.length; i++) {
            var setting = arguments[i].split("=", 2);
            settings.put(setting[0], setting[1]);
        }
        settings.put("bootstrap.servers", arguments[0]);
        new SpringDriver(arguments[0], new Settings(settings)).runCommandLoop();
    }

    @Override
    void produce(String topic, String codec, long from, int count) throws Exception {
        var factory =
                new DefaultKafkaProducerFactory<>(
                        common.with(Map.of("compression.type", codec, "linger.ms", "5")),
                        new StringSerializer(),
                        new StringSerializer());
        var template = new KafkaTemplate<>(factory);
        var sends = new ArrayList<Future<?>>(count);
        for (long i = from; i < from + count; i++) {
            sends.add(template.send(topic, keyOf(i), valueOf(i)));
        }
        template.flush();
        for (var send : sends) {
            send.get();
        }
        factory.destroy();
    }

    @Override
    void join(String group, List<String> topics) {
        var properties =
                Map.<String, Object>of(
                        "moldau.group", group, "moldau.topics", String.join(",", topics));
        context = new AnnotationConfigApplicationContext();
        context.getEnvironment()
                .getPropertySources()
                .addFirst(new MapPropertySource("moldau", properties));
        context.registerBean(Settings.class, () -> common);
        context.register(Application.class);
        context.refresh();
    }

    @Override
    void leave() {
        context.close();
    }

    @Configuration(proxyBeanMethods = false)
    @EnableKafka
    static class Application {
        @Bean
        ConcurrentKafkaListenerContainerFactory<String, String> kafkaListenerContainerFactory(
                Settings common) {
            var settings = common.with(Map.of("auto.offset.reset", "earliest"));
            // KIP-848: group settings.
            if (!"consumer".equals(settings.get("group.protocol"))) {
                settings.put("heartbeat.interval.ms", "300");
                settings.put("session.timeout.ms", "30000");
            }
            var factory = new ConcurrentKafkaListenerContainerFactory<String, String>();
            factory.setConsumerFactory(
                    new DefaultKafkaConsumerFactory<>(
                            settings, new StringDeserializer(), new StringDeserializer()));
            factory.setBatchListener(true);
            factory.getContainerProperties().setAckMode(AckMode.MANUAL_IMMEDIATE);
            factory.getContainerProperties().setPollTimeout(POLL_MS);
            return factory;
        }

        @Bean
        Listener listener() {
            return new Listener();
        }
    }

    static class Listener {
        @KafkaListener(topics = "#{'${moldau.topics}'.split(',')}", groupId = "${moldau.group}")
        void onRecords(
                List<ConsumerRecord<String, String>> records, Acknowledgment acknowledgment) {
            var positions = new HashMap<String, Long>();
            for (var record : records) {
                var number = recordNumber(record.value());
                emit(
                        "record",
                        record.topic(),
                        record.partition(),
                        record.offset(),
                        record.key(),
                        number);
                positions.put(record.topic() + "\t" + record.partition(), record.offset() + 1);
            }
            acknowledgment.acknowledge();
            positions.forEach((partition, offset) -> emit("committed", partition, offset));
        }
    }

    /// Parses lines such as `edu-topic01-cg: partitions assigned: [edu-topic01-0, edu-topic01-1]`.
    /// With the consumer protocol, a line lists only the added or revoked partitions.
    private static final class RebalanceLogHandler extends Handler {
        private final Set<String> owned = new TreeSet<>();

        @Override
        public void publish(LogRecord line) {
            var rebalance = REBALANCE.matcher(line.getMessage());
            if (rebalance.matches()) {
                emit("log", line.getMessage());
                updateAssignment(rebalance.group(1), rebalance.group(2).replace(" ", ""));
            }
        }

        private void updateAssignment(String event, String partitionList) {
            var partitions =
                    partitionList.isEmpty() ? Set.<String>of() : Set.of(partitionList.split(","));
            if (event.equals("assigned")) {
                owned.addAll(partitions);
                emit(event, String.join(",", owned));
            } else {
                owned.removeAll(partitions);
                emit(event, partitionList);
            }
        }

        @Override
        public void flush() {
            System.out.flush();
        }

        @Override
        public void close() {
            flush();
        }
    }
}

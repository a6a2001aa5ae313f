package io.moldau.testkit.spring;

import io.moldau.testkit.ClusterBuilder;
import io.moldau.testkit.MoldauCluster;
import io.moldau.testkit.junit.MoldauTest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.UnaryOperator;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.common.KafkaException;
import org.springframework.beans.factory.config.SingletonBeanRegistry;
import org.springframework.kafka.test.EmbeddedKafkaBroker;

/// Spring's `EmbeddedKafkaBroker` on a Moldau cluster, for `KafkaTestUtils` and existing tests.
///
/// [MoldauTest] provides one as a bean. It can also replace `EmbeddedKafkaKraftBroker` where a test
/// creates that class itself.
public final class MoldauEmbeddedKafkaBroker implements EmbeddedKafkaBroker {
    private final ClusterBuilder builder = MoldauCluster.builder();
    private final int partitions;
    private final Set<String> topics = ConcurrentHashMap.newKeySet();
    private final List<String> systemProperties = new ArrayList<>();
    private String brokerListProperty =
            System.getProperty(BROKER_LIST_PROPERTY, "spring.kafka.bootstrap-servers");
    private Duration adminTimeout = Duration.ofSeconds(DEFAULT_ADMIN_TIMEOUT);
    private volatile MoldauCluster cluster;

    /// Describes a cluster that [#afterPropertiesSet()] starts.
    ///
    /// @param partitions the number of partitions of each topic, including those created later
    public MoldauEmbeddedKafkaBroker(int nodes, int partitions, String... topics) {
        this.partitions = partitions;
        this.topics.addAll(List.of(topics));
        builder.nodes(nodes).setting("num.partitions", partitions);
        this.topics.forEach(topic -> builder.topic(topic, partitions));
    }

    /// Registers the bean for a cluster that is already running.
    static void register(
            SingletonBeanRegistry beans,
            MoldauCluster cluster,
            MoldauTest annotation,
            UnaryOperator<String> placeholders) {
        var topics = Arrays.stream(annotation.topics()).map(placeholders).toArray(String[]::new);
        var broker =
                new MoldauEmbeddedKafkaBroker(annotation.nodes(), annotation.partitions(), topics);
        broker.cluster = cluster;
        beans.registerSingleton(BEAN_NAME, broker);
    }

    /// Returns the running cluster.
    public MoldauCluster getCluster() {
        var running = cluster;
        if (running == null) {
            throw new IllegalStateException(
                    "The broker is not running: call afterPropertiesSet() first.");
        }
        return running;
    }

    @Override
    public EmbeddedKafkaBroker kafkaPorts(int... ports) {
        builder.ports(ports);
        return this;
    }

    @Override
    public EmbeddedKafkaBroker brokerProperties(Map<String, String> properties) {
        properties.forEach(builder::setting);
        return this;
    }

    @Override
    public synchronized EmbeddedKafkaBroker brokerListProperty(String name) {
        brokerListProperty = name;
        return this;
    }

    @Override
    public EmbeddedKafkaBroker adminTimeout(int seconds) {
        adminTimeout = Duration.ofSeconds(seconds);
        return this;
    }

    /// Starts the cluster, and sets the system properties that Spring's broker sets.
    @Override
    public synchronized void afterPropertiesSet() {
        if (cluster == null) {
            cluster = builder.start();
            systemProperties.add(SPRING_EMBEDDED_KAFKA_BROKERS);
            if (brokerListProperty != null) {
                systemProperties.add(brokerListProperty);
            }
            systemProperties.forEach(name -> System.setProperty(name, getBrokersAsString()));
        }
    }

    @Override
    public synchronized void destroy() {
        if (cluster != null) {
            systemProperties.forEach(
                    name -> System.getProperties().remove(name, getBrokersAsString()));
            systemProperties.clear();
            cluster.close();
            cluster = null;
        }
    }

    @Override
    public String getBrokersAsString() {
        return getCluster().bootstrapServers();
    }

    @Override
    public Set<String> getTopics() {
        return Set.copyOf(topics);
    }

    @Override
    public int getPartitionsPerTopic() {
        return partitions;
    }

    @Override
    public void addTopics(String... names) {
        addTopics(newTopics(names));
    }

    @Override
    public void addTopics(NewTopic... newTopics) {
        for (var result : addTopicsWithResults(newTopics).entrySet()) {
            if (result.getValue() != null) {
                throw new KafkaException(
                        "Cannot create the topic " + result.getKey(), result.getValue());
            }
        }
    }

    @Override
    public Map<String, Exception> addTopicsWithResults(String... names) {
        return addTopicsWithResults(newTopics(names));
    }

    /// Returns the failure of each topic, or null for a topic that was created.
    @Override
    public Map<String, Exception> addTopicsWithResults(NewTopic... newTopics) {
        var results = new HashMap<String, Exception>();
        try (var admin = Admin.create(getCluster().clientProperties())) {
            for (var creation : admin.createTopics(List.of(newTopics)).values().entrySet()) {
                try {
                    creation.getValue().get(adminTimeout.toMillis(), TimeUnit.MILLISECONDS);
                    topics.add(creation.getKey());
                    results.put(creation.getKey(), null);
                } catch (ExecutionException | TimeoutException failure) {
                    results.put(creation.getKey(), failure);
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new KafkaException("Interrupted while creating topics", e);
        }
        return results;
    }

    private NewTopic[] newTopics(String[] names) {
        return Arrays.stream(names)
                .map(name -> new NewTopic(name, Optional.of(partitions), Optional.empty()))
                .toArray(NewTopic[]::new);
    }

    @Override
    public void consumeFromAllEmbeddedTopics(Consumer<?, ?> consumer) {
        consumeFromAllEmbeddedTopics(consumer, false);
    }

    @Override
    public void consumeFromAllEmbeddedTopics(Consumer<?, ?> consumer, boolean seekToEnd) {
        consumeFromEmbeddedTopics(consumer, seekToEnd, topics.toArray(String[]::new));
    }

    @Override
    public void consumeFromAnEmbeddedTopic(Consumer<?, ?> consumer, String topic) {
        consumeFromEmbeddedTopics(consumer, false, topic);
    }

    @Override
    public void consumeFromAnEmbeddedTopic(
            Consumer<?, ?> consumer, boolean seekToEnd, String topic) {
        consumeFromEmbeddedTopics(consumer, seekToEnd, topic);
    }

    @Override
    public void consumeFromEmbeddedTopics(Consumer<?, ?> consumer, String... names) {
        consumeFromEmbeddedTopics(consumer, false, names);
    }

    /// Subscribes, waits for an assignment, and positions the consumer at one end of it.
    @Override
    public void consumeFromEmbeddedTopics(
            Consumer<?, ?> consumer, boolean seekToEnd, String... names) {
        for (var name : names) {
            if (!topics.contains(name)) {
                throw new IllegalStateException(
                        "The topic %s is not one of the embedded topics %s."
                                .formatted(name, topics));
            }
        }
        consumer.subscribe(List.of(names));
        long deadlineNanos = System.nanoTime() + TimeUnit.MINUTES.toNanos(1);
        while (consumer.assignment().isEmpty()) {
            if (System.nanoTime() - deadlineNanos > 0) {
                throw new IllegalStateException(
                        "The consumer was assigned no partition of %s within a minute."
                                .formatted(List.of(names)));
            }
            consumer.poll(Duration.ofMillis(20));
        }
        if (seekToEnd) {
            consumer.seekToEnd(consumer.assignment());
        } else {
            consumer.seekToBeginning(consumer.assignment());
        }
        // A seek is lazy; without this, the end could include records that the test sends next.
        consumer.assignment().forEach(consumer::position);
    }
}

package io.moldau.chaos.clients;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.moldau.chaos.run.AcceptanceSupport;
import io.moldau.chaos.run.ClusterProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.LongStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.DescribeStreamsGroupsOptions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.StreamsGroupDescription;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.GroupState;

/// The instances, the input and the output of one [StreamsProtocolApp].
public final class CountingApplication implements AutoCloseable {
    static final int PARTITIONS = 4;
    private static final int KEYS = 50;
    private static final Duration TIMEOUT = Duration.ofMinutes(3);

    public record Instance(Process process, Path log) {}

    private final ClusterProcess cluster;
    private final String version;
    private final String name;
    private final Admin admin;
    private final KafkaProducer<String, String> producer;
    private final KafkaConsumer<String, String> consumer;
    private final List<Instance> instances = new ArrayList<>();
    private final Map<String, List<Long>> counts = new HashMap<>();
    private int sent;
    private int received;

    public CountingApplication(ClusterProcess cluster, String version) {
        this.cluster = cluster;
        this.admin = AcceptanceSupport.clients(cluster).admin();
        this.producer = AcceptanceSupport.clients(cluster).producer();
        this.version = version;
        this.name = "counter-" + version.replace('.', '-');
        for (var suffix : List.of("-in", "-out")) {
            AcceptanceSupport.clients(cluster)
                    .createTopic(
                            new NewTopic(name + suffix, PARTITIONS, (short) 3)
                                    .configs(Map.of("min.insync.replicas", "2")));
        }
        consumer =
                KeyedTopicVerifier.consumerOf(cluster.bootstrap(), name + "-out", "read_committed");
    }

    public Instance startInstance() throws IOException {
        var directory =
                Files.createDirectories(
                        AcceptanceSupport.cleanDirectory(
                                AcceptanceSupport.workDirectory()
                                        .resolve(name + "-" + instances.size())));
        var line = new ArrayList<>(AcceptanceSupport.java("256m"));
        line.addAll(
                List.of(
                        "-Dorg.slf4j.simpleLogger.defaultLogLevel=warn",
                        "-cp",
                        AcceptanceSupport.classPath(
                                StreamsProtocolApp.class,
                                AcceptanceSupport.client("kafka-streams-" + version))));
        line.addAll(
                List.of(
                        StreamsProtocolApp.class.getName(),
                        cluster.bootstrap(),
                        name,
                        directory.toString()));
        var log = directory.resolve("output.log");
        instances.add(
                new Instance(
                        new ProcessBuilder(line)
                                .redirectErrorStream(true)
                                .redirectOutput(log.toFile())
                                .start(),
                        log));
        return instances.getLast();
    }

    public void send(int records) {
        for (int i = 0; i < records; i++, sent++) {
            var _ =
                    producer.send(
                            new ProducerRecord<>(
                                    name + "-in", Integer.toString(sent), "key" + sent % KEYS));
        }
    }

    StreamsGroupDescription describe() throws Exception {
        var options = new DescribeStreamsGroupsOptions().includeTopologyDescription(true);
        return admin.describeStreamsGroups(List.of(name), options).all().get().get(name);
    }

    void awaitStable(int members) {
        await("a stable group of " + members)
                .atMost(TIMEOUT)
                .pollInterval(Duration.ofMillis(300))
                .ignoreExceptions()
                .until(
                        this::describe,
                        group ->
                                group.groupState() == GroupState.STABLE
                                        && group.members().size() == members);
    }

    void restartCoordinator() throws Exception {
        var node = cluster.node(describe().coordinator().id());
        node.kill();
        node.start();
    }

    void awaitOutput(int records) {
        await(records + " output records")
                .pollInSameThread()
                .pollInterval(Duration.ofMillis(1))
                .atMost(TIMEOUT)
                .until(() -> poll(200) >= records);
    }

    private int poll(long ms) {
        for (var record : consumer.poll(Duration.ofMillis(ms))) {
            counts.computeIfAbsent(record.key(), _ -> new ArrayList<>())
                    .add(Long.valueOf(record.value()));
            received++;
        }
        return received;
    }

    public void assertCountedOnce() {
        awaitOutput(sent);
        assertThat(poll(1_000)).as("output records").isEqualTo(sent);
        var expected = LongStream.rangeClosed(1, sent / KEYS).boxed().toList();
        assertThat(counts)
                .hasSize(KEYS)
                .allSatisfy((key, values) -> assertThat(values).as(key).isEqualTo(expected));
        System.out.printf("Kafka Streams %s counted each of %s records once%n", version, sent);
    }

    @Override
    public void close() {
        instances.forEach(instance -> instance.process().destroyForcibly());
        consumer.close();
        producer.close(Duration.ZERO);
        admin.close(Duration.ZERO);
    }
}

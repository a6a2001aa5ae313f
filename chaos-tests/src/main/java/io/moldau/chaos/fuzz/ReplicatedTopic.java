package io.moldau.chaos.fuzz;

import io.moldau.broker.app.BrokerNode;
import io.moldau.broker.config.BrokerConfig;
import io.moldau.broker.config.SettingSources;
import io.moldau.chaos.fuzz.FuzzTarget.FuzzFailureException;
import io.moldau.env.Clock;
import io.moldau.env.FreePorts;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.serialization.StringSerializer;

/// Two nodes in this process, and a topic with records that the first replicates to the second.
final class ReplicatedTopic implements AutoCloseable {
    static final int LEADER = 1;
    static final int FOLLOWER = 2;
    static final int PARTITIONS = 2;

    private static final String NAME = "fuzz";

    private final int leaderPort = FreePorts.next();
    private final BrokerNode leader;
    private final BrokerNode follower;
    private final KafkaProducer<String, String> producer;
    private final Uuid id;

    ReplicatedTopic(Path directory) {
        leader = start(directory, LEADER, leaderPort);
        follower = start(directory, FOLLOWER, FreePorts.next());
        Map<String, Object> settings =
                Map.of("bootstrap.servers", "127.0.0.1:" + leader.listeners().getFirst().port());
        var replicas = List.of(LEADER, FOLLOWER);
        var topic =
                new NewTopic(NAME, Map.of(0, replicas, 1, replicas))
                        .configs(Map.of("min.insync.replicas", "2"));
        try (var admin = Admin.create(settings)) {
            id = await(admin.createTopics(List.of(topic)).topicId(NAME));
        }
        producer = new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer());
        checkReplication();
    }

    private BrokerNode start(Path directory, int nodeId, int port) {
        var settings =
                Map.of(
                        "node.id",
                        Integer.toString(nodeId),
                        "log.dirs",
                        directory.resolve("node-" + nodeId).toString(),
                        "listeners",
                        "PLAINTEXT://127.0.0.1:0",
                        "admin.listen",
                        "none",
                        "cluster.listen",
                        "127.0.0.1:" + port,
                        "cluster.join",
                        "127.0.0.1:" + leaderPort,
                        "replica.lag.time.max.ms",
                        "2000");
        return BrokerNode.start(BrokerConfig.load(SettingSources.of(settings)), Clock.system());
    }

    Uuid id() {
        return id;
    }

    String clusterId() {
        return leader.clusterId();
    }

    int leaderPort() {
        return leaderPort;
    }

    long followerEpoch() {
        return Objects.requireNonNull(leader.image().node(FOLLOWER)).nodeEpoch();
    }

    /// Checks that both replicas of each partition acknowledge a record.
    void checkReplication() {
        IntStream.range(0, PARTITIONS)
                .mapToObj(partition -> producer.send(new ProducerRecord<>(NAME, partition, "", "")))
                .toList()
                .forEach(ReplicatedTopic::await);
    }

    void checkRunning() {
        RequestFuzzTarget.checkRunning(leader);
        RequestFuzzTarget.checkRunning(follower);
    }

    private static <T> T await(Future<T> result) {
        try {
            return result.get();
        } catch (ExecutionException e) {
            throw new FuzzFailureException("the topic is not available", e.getCause());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted while waiting for a response", e);
        }
    }

    @Override
    public void close() {
        producer.close(Duration.ZERO);
        follower.closeAbruptly();
        leader.closeAbruptly();
    }
}

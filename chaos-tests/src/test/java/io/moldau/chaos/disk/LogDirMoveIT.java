package io.moldau.chaos.disk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.moldau.chaos.cluster.ClusterView;
import io.moldau.chaos.run.AcceptanceSupport;
import io.moldau.chaos.run.BrokerProcess;
import io.moldau.chaos.tools.KafkaTools;
import io.moldau.env.Disk;
import io.moldau.testing.TestClients;
import io.moldau.testing.Tier;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionReplica;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Moves the only replica of a partition between two directories of a broker process.
@Tag(Tier.FULL)
class LogDirMoveIT {
    private static final String TOPIC = "orders";
    private static final TopicPartition PARTITION = new TopicPartition(TOPIC, 0);
    private static final TopicPartitionReplica REPLICA = new TopicPartitionReplica(TOPIC, 0, 1);
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final String PADDING = "x".repeat(1_000);

    /// The methods at whose start the broker is killed, in the order of a move.
    private static final List<String> STEPS =
            List.of(
                    "io.moldau.log.directory.FutureLog#markIncomplete",
                    "io.moldau.log.directory.LogCopier#copy",
                    "io.moldau.log.directory.LogCopier#copyWhole",
                    "io.moldau.log.directory.LogCopier#complete",
                    "io.moldau.log.directory.FutureLog#markComplete",
                    "io.moldau.log.directory.LogDirectory#deleteMoved",
                    "io.moldau.log.directory.FutureLog#rename",
                    "io.moldau.log.directory.FutureLog#open");

    private List<Path> directories;

    private BrokerProcess broker(String name, Map<String, String> environment) {
        var launch = AcceptanceSupport.launch(name);
        directories = List.of(launch.home().resolve("disk1"), launch.home().resolve("disk2"));
        return BrokerProcess.start(
                launch.withArguments("--data", directories.get(0) + "," + directories.get(1))
                        .withOverrides(
                                "admin.listen=none",
                                "cluster.listen=127.0.0.1:" + AcceptanceSupport.freePort())
                        .withEnvironment(environment));
    }

    private List<Path> holders() {
        return directories.stream()
                .filter(directory -> Files.exists(directory.resolve(PARTITION.toString())))
                .toList();
    }

    private Path otherDirectory() {
        await().atMost(TIMEOUT).until(() -> holders().size() == 1);
        return directories.get(1 - directories.indexOf(holders().getFirst()));
    }

    @Test
    void noRecordIsLostOrDuplicatedWhenTheBrokerIsKilledAtEachStep() throws Exception {
        int debugPort = AcceptanceSupport.freePort();
        var options =
                "-XX:TieredStopAtLevel=1 -agentlib:jdwp=transport=dt_socket,server=y,suspend=n,address=127.0.0.1:"
                        + debugPort;
        try (var broker = broker("log-dir-move-kill", Map.of("MOLDAU_JVM_OPTS", options));
                var view = new ClusterView(broker.bootstrap())) {
            view.create(
                    new NewTopic(TOPIC, 1, (short) 1).configs(Map.of("segment.bytes", "1048576")));
            var load = new Load(broker.bootstrap());
            try (load) {
                load.awaitMore(1_500);
                for (var step : STEPS) {
                    var target = otherDirectory();
                    var request = Map.of(REPLICA, target.toString());

                    var admin = TestClients.of(broker.bootstrap()).admin();
                    Breakpoints.killAt(
                            broker, debugPort, step, () -> admin.alterReplicaLogDirs(request));
                    admin.close(Duration.ZERO); // It must not repeat the request.
                    assertThat(holders()).as(step).hasSizeLessThan(2);
                    broker.start();

                    if (step.equals(STEPS.getFirst())) { // The request was not stored yet.
                        TestClients.get(view.admin().alterReplicaLogDirs(request).all());
                    }
                    await(step).atMost(TIMEOUT).until(() -> holders().equals(List.of(target)));
                    load.awaitMore(100);
                }
            }
            assertThat(read(broker.bootstrap()))
                    .isEqualTo(IntStream.range(0, load.acknowledged.get()).boxed().toList());
            assertThat(directories)
                    .allSatisfy(directory ->
                            assertThat(Disk.system().list(directory))
                                    .noneMatch(name -> name.matches(".*-(stray|future)")));
        }
    }

    @Test
    void kafkasToolMovesAReplica() throws Exception {
        try (var broker = broker("log-dir-move-tool", Map.of());
                var view = new ClusterView(broker.bootstrap())) {
            view.create(new NewTopic(TOPIC, 1, (short) 1));
            try (var load = new Load(broker.bootstrap())) {
                load.awaitMore(200);
                var target = otherDirectory();
                var plan =
                        Files.writeString(
                                target.resolveSibling("plan.json"),
                                """
                                {"version": 1, "partitions": [{"topic": "orders", "partition": 0, "replicas": [1], "log_dirs": ["%s"]}]}
                                """
                                        .formatted(target));

                var started =
                        reassign(
                                broker,
                                plan,
                                "--execute",
                                "--replica-alter-log-dirs-throttle",
                                "5000000");

                assertThat(started).contains("Successfully started moving log directory");
                await().atMost(TIMEOUT).until(() -> holders().equals(List.of(target)));
                assertThat(reassign(broker, plan, "--verify"))
                        .contains("Reassignment of replica orders-0-1 completed successfully");
            }
        }
    }

    private static String reassign(BrokerProcess broker, Path plan, String... action) {
        var arguments =
                new ArrayList<>(
                        List.of(
                                "--bootstrap-server",
                                broker.bootstrap(),
                                "--reassignment-json-file",
                                plan.toString()));
        arguments.addAll(List.of(action));
        var result = new KafkaTools("4.3.1").run("kafka-reassign-partitions", arguments, "");
        assertThat(result.exitStatus()).as("%s", result).isZero();
        return result.output();
    }

    private static List<Integer> read(String bootstrap) {
        return TestClients.of(bootstrap).read(PARTITION).stream()
                .map(record -> Integer.valueOf(record.key()))
                .toList();
    }

    /// An idempotent producer that sends numbered records, each after the previous one's response.
    private static final class Load implements AutoCloseable {
        final AtomicInteger acknowledged = new AtomicInteger();
        private final CompletableFuture<Void> finished;
        private volatile boolean stopped;

        Load(String bootstrap) {
            finished = CompletableFuture.runAsync(() -> run(bootstrap), Thread::startVirtualThread);
        }

        private void run(String bootstrap) {
            try (var producer =
                    TestClients.of(bootstrap)
                            .with(Map.of("linger.ms", 2, "delivery.timeout.ms", 300_000))
                            .producer()) {
                while (!stopped) {
                    producer.send(
                                    new ProducerRecord<>(
                                            TOPIC, Integer.toString(acknowledged.get()), PADDING))
                            .get();
                    acknowledged.incrementAndGet();
                }
            } catch (ExecutionException | InterruptedException e) {
                throw new IllegalStateException("a send failed", e);
            }
        }

        void awaitMore(int records) {
            int wanted = acknowledged.get() + records;
            await().atMost(TIMEOUT).until(() -> finished.isDone() || acknowledged.get() >= wanted);
            assertThat(finished).isNotDone();
        }

        @Override
        public void close() {
            stopped = true;
            finished.orTimeout(TIMEOUT.toSeconds(), TimeUnit.SECONDS).join();
        }
    }
}

package io.moldau.broker.app;

import static io.moldau.broker.app.TieredClients.until;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.moldau.metadata.PartitionImage;
import io.moldau.testing.Tier;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.consumer.LogTruncationException;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests how tiered partitions move between three nodes.
@Tag(Tier.FULL)
class TieredClusterTest {
    @TempDir static Path directory;
    private static InProcessNodes nodes;
    private static TieredClients clients;

    @BeforeAll
    static void start() throws Exception {
        nodes =
                TestNodes.threeWithLogDirs(
                        directory,
                        TieredClients.settings(directory.resolve("store")),
                        id -> List.of(directory.resolve("data" + id)));
        clients = TieredClients.of(nodes.node(1), nodes.node(2), nodes.node(3));
    }

    @AfterAll
    static void stop() {
        clients.close();
        nodes.close();
    }

    private static PartitionImage partition(String topic) {
        return nodes.node(3).image().partition(topic, 0);
    }

    private static void move(String topic, int node) throws Exception {
        clients.admin()
                .alterPartitionReassignments(
                        Map.of(
                                new TopicPartition(topic, 0),
                                Optional.of(new NewPartitionReassignment(List.of(node)))))
                .all()
                .get();
        until(() ->
                partition(topic).replicas().equals(List.of(node))
                        && partition(topic).leader() == node);
    }

    @Test
    void newReplicaCopiesOnlyTheLocalPartAndKnowsEarlierProducersAndEpochs() throws Exception {
        var moved = new TopicPartition("moved", 0);
        clients.create("moved", List.of(2));
        clients.produce("moved", 0, 15);
        move("moved", 1);
        clients.produce("moved", 15, 45);
        clients.awaitLocalStart("moved", 35);

        move("moved", 3);

        assertThat(TieredClients.objects(directory.resolve("data3/moved-0")))
                .noneMatch(file -> file.endsWith("00000000000000000000.log"));
        assertThat(
                        clients.admin()
                                .describeProducers(List.of(moved))
                                .partitionResult(moved)
                                .get()
                                .activeProducers())
                .anyMatch(producer -> producer.lastSequence() == 14);
        assertThat(clients.readAll("moved")).isEqualTo(IntStream.range(0, 45).boxed().toList());
        assertThat(clients.lookUp("moved", OffsetSpec.earliest()).leaderEpoch()).contains(0);
        try (var consumer = clients.consumer("moved")) {
            // Epoch 0 has ended at offset 15, which only the store knows.
            consumer.seek(moved, new OffsetAndMetadata(20, Optional.of(0), ""));
            until(() -> {
                try {
                    assertThat(consumer.poll(Duration.ofMillis(50))).isEmpty();
                    return false;
                } catch (LogTruncationException e) {
                    return e.divergentOffsets().get(moved).offset() == 15;
                }
            });
        }
    }

    @Test
    void uncleanLeaderContinuesAfterTheRemoteRecords() throws Exception {
        clients.create("unclean", List.of(2, 1), "unclean.leader.election.enable=true");
        clients.produce("unclean", 0, 15);
        // While a follower is away, the first upload would close the active segment at any offset.
        clients.awaitLocalStart("unclean", 10);
        nodes.stop(1);
        clients.produce("unclean", 15, 35);
        clients.awaitLocalStart("unclean", 30);
        nodes.stop(2);

        nodes.start(1);
        try (var current = TieredClients.of(nodes.node(1), nodes.node(3))) {
            until(() -> partition("unclean").leader() == 1);
            current.produce("unclean", 100, 115);
            current.awaitLocalStart("unclean", 40);

            assertThat(current.readAll("unclean"))
                    .isEqualTo(
                            IntStream.concat(IntStream.range(0, 30), IntStream.range(100, 115))
                                    .boxed()
                                    .toList());
        } finally {
            nodes.start(2);
        }
    }

    @Test
    void followerKeepsTheRecordsThatItsStoreLacksWhenItsLogRestarts() throws Exception {
        clients.create("behind", List.of(1, 2));
        clients.alter(ConfigResource.Type.TOPIC, "behind", "min.insync.replicas=1");
        clients.produce("behind", 0, 5);
        nodes.stop(2);
        try (var current = TieredClients.of(nodes.node(1), nodes.node(3))) {
            // The first upload closes the active segment at any offset, so up to ten records stay.
            current.produce("behind", 5, 40);
            current.awaitLocalStart("behind", 30);
            for (var object :
                    TieredClients.segments(directory.resolve("store"), nodes.node(1), "behind")) {
                Files.delete(object);
            }
        } finally {
            nodes.start(2);
        }

        await().atMost(TestNodes.TIMEOUT).until(() -> partition("behind").isr().size() == 2);

        assertThat(nodes.commands().run("strays export behind")).hasSize(5);
    }
}

package io.moldau.broker.app;

import static io.moldau.broker.app.DataFixture.admin;
import static io.moldau.broker.app.DataFixture.createTopic;
import static io.moldau.broker.app.DataFixture.delete;
import static io.moldau.broker.app.DataFixture.produce;
import static io.moldau.broker.app.DataFixture.records;
import static io.moldau.broker.app.DataFixture.remove;
import static io.moldau.broker.app.DataFixture.strays;
import static io.moldau.broker.app.DataFixture.value;
import static io.moldau.broker.app.ThreeNodes.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.moldau.testing.Tier;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Three real nodes, one of which restarts after the cluster has changed.
class ReturningNodeTest {
    @TempDir Path root;
    private ThreeNodes nodes;

    @BeforeEach
    void startCluster() throws IOException {
        nodes = new ThreeNodes(root, Map.of(), id -> List.of(logs(id)));
    }

    @AfterEach
    void stopCluster() {
        nodes.close();
    }

    private Path logs(int id) {
        return root.resolve("logs" + id);
    }

    private void fill(String topic, Integer... replicas) throws Exception {
        createTopic(
                nodes.get(1),
                new NewTopic(topic, Map.of(0, List.of(replicas)))
                        .configs(Map.of("min.insync.replicas", "1")));
        produce(nodes.get(1), topic, 0, value("own", topic, 0));
        for (int id : replicas) {
            await().atMost(TIMEOUT).until(() -> records(logs(id)).contains(value("own", topic, 0)));
        }
    }

    @Test
    void deletesReplicasThatWereDeletedOrReassignedWhileItWasDown() throws Exception {
        fill("kept", 1, 3);
        fill("deleted", 1, 3);
        fill("moved", 1, 3);
        nodes.remove(3).close();
        delete(nodes.get(1), "deleted");
        createTopic(nodes.get(1), new NewTopic("deleted", Map.of(0, List.of(1, 3))));
        try (var admin = admin(nodes.get(1))) {
            var target = Optional.of(new NewPartitionReassignment(List.of(1, 2)));
            admin.alterPartitionReassignments(Map.of(new TopicPartition("moved", 0), target))
                    .all()
                    .get();
            await().atMost(TIMEOUT)
                    .until(() ->
                            admin.listPartitionReassignments().reassignments().get().isEmpty());
        }

        nodes.start(3);
        nodes.remove(3).close();

        assertThat(records(logs(3)))
                .contains(value("own", "kept", 0))
                .doesNotContain(value("own", "deleted", 0), value("own", "moved", 0));
        assertThat(strays(logs(3))).isEmpty();
    }

    @Test
    @Tag(Tier.FULL)
    void aFollowerKeepsItsRecordsWhenTheLastLeaderReturnsWithAnEmptyDisk() throws Exception {
        fill("orders", 3, 2);
        var checkpoint = logs(2).resolve("replication-offset-checkpoint");
        await().atMost(TIMEOUT)
                .until(() ->
                        Files.exists(checkpoint)
                                && Files.readString(checkpoint).contains("orders 0 1"));
        nodes.remove(2).close();
        nodes.remove(3).close();
        remove(logs(3));

        nodes.start(3);
        produce(nodes.get(1), "orders", 0, "after the loss");
        nodes.start(2);

        await().atMost(TIMEOUT)
                .ignoreExceptions()
                .until(() -> records(logs(2)).contains("after the loss"));
        assertThat(strays(logs(2))).containsExactly("orders-0");
        assertThat(records(logs(2))).contains(value("own", "orders", 0));
    }
}

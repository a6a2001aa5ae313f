package io.moldau.chaos.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.moldau.chaos.load.IdempotentProducers;
import io.moldau.chaos.load.StableGroup;
import io.moldau.testing.Tier;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Restarts the nodes one at a time, each when `/safe-to-stop` allows it.
@Tag(Tier.FULL)
class RollingRestartIT {
    private static final int PARTITIONS = 6;
    private static final int MEMBERS = 2;
    private static final Duration RECOVERY_TIMEOUT = Duration.ofMinutes(1);

    @Test
    void causesNoFailedSendAndNoRebalance() {
        try (var cluster = ReplicatedTopicCluster.start("rolling", PARTITIONS)) {
            var producers =
                    new IdempotentProducers(
                            cluster.bootstrap(), ReplicatedTopicCluster.TOPIC, PARTITIONS);
            try (producers;
                    var group =
                            new StableGroup(
                                    cluster.bootstrap(),
                                    "readers",
                                    ReplicatedTopicCluster.TOPIC,
                                    MEMBERS)) {
                producers.start(2);
                awaitStable(group);
                awaitProgress(producers, group);
                int assignments = group.assignmentCount();
                for (int id = 1; id <= cluster.size(); id++) {
                    restart(cluster, id, producers, group);
                    cluster.awaitFullIsr();
                }
                assertThat(group.assignmentCount()).isEqualTo(assignments);
                assertThat(group.failures()).isEmpty();
            }
            cluster.verifyDelivery(producers);
        }
    }

    @Test
    void stoppingLeaderKeepsConnectionsOpenSoClientsLearnTheNewLeader() throws Exception {
        try (var cluster = ReplicatedTopicCluster.start("drain", PARTITIONS)) {
            // given
            var node = cluster.node(cluster.view().controller() % cluster.size() + 1);
            try (var client = new Socket(InetAddress.getLoopbackAddress(), node.port())) {
                client.setSoTimeout((int) RECOVERY_TIMEOUT.toMillis());
                cluster.awaitFullIsr();

                // when
                long stopNanos = System.nanoTime();
                var status = CompletableFuture.supplyAsync(node::stop);

                // then
                assertThat(client.getInputStream().read()).isEqualTo(-1);
                assertThat(Duration.ofNanos(System.nanoTime() - stopNanos))
                        .isGreaterThan(Duration.ofMillis(300));
                assertThat(status.join()).isZero();
            }
        }
    }

    private static void restart(
            ReplicatedTopicCluster cluster,
            int id,
            IdempotentProducers producers,
            StableGroup group) {
        await("node " + id + " is safe to stop")
                .atMost(RECOVERY_TIMEOUT)
                .until(() -> status(cluster.adminUri(id).resolve("/safe-to-stop")) == 200);
        producers.burst();
        producers.resetGaps();
        assertThat(cluster.node(id).stop()).isZero();
        awaitProgress(producers, group);
        var gap = producers.longestGap();
        System.out.printf("node %s stopped: longest gap %s ms%n", id, gap.toMillis());
        assertThat(gap)
                .as("longest gap between acknowledgements while node %s stops", id)
                .isLessThan(ReplicatedTopicCluster.GAP_MAX);
        cluster.node(id).start();
    }

    private static int status(URI uri) throws InterruptedException {
        try (var client = HttpClient.newHttpClient()) {
            return client.send(HttpRequest.newBuilder(uri).build(), BodyHandlers.discarding())
                    .statusCode();
        } catch (IOException e) {
            return -1; // Not up yet.
        }
    }

    private static void awaitStable(StableGroup group) {
        await("all partitions are assigned and all members are in one generation")
                .atMost(RECOVERY_TIMEOUT)
                .until(() ->
                        group.ownedPartitions().size() == PARTITIONS
                                && group.generations().size() == 1
                                && group.assignmentCount() >= MEMBERS);
    }

    private static void awaitProgress(IdempotentProducers producers, StableGroup group) {

        long now = System.nanoTime();
        long commits = group.commitCount();
        await("progress on every partition")
                .atMost(RECOVERY_TIMEOUT)
                .until(() ->
                        producers.allAcknowledgedSince(now)
                                && group.commitCount() > commits + MEMBERS);
    }
}

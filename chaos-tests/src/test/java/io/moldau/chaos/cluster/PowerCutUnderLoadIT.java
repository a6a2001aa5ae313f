package io.moldau.chaos.cluster;

import static io.moldau.chaos.cluster.LoopDisk.FileSystem.EXT4;
import static io.moldau.chaos.cluster.LoopDisk.FileSystem.XFS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.moldau.chaos.check.Anomaly;
import io.moldau.chaos.cluster.LoopDisk.FileSystem;
import io.moldau.chaos.load.DeliveryChecker;
import io.moldau.chaos.load.DeliveryEvent;
import io.moldau.chaos.load.IdempotentProducers;
import io.moldau.chaos.load.NumberedTransactionProducer;
import io.moldau.chaos.load.ProducedRecordReader;
import io.moldau.chaos.load.TailingConsumer;
import io.moldau.chaos.run.CliInvocation;
import io.moldau.testing.TestClients;
import io.moldau.testing.Tier;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.NewTopic;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Cuts the power of nodes whose disks lose what was not written to them, while an idempotent
/// producer, a transactional producer and a consumer run. No command follows a cut.
///
/// `moldau.power.cuts` (2) is the number of cuts in each test of the default settings. The tests
/// with `write.caching=true` show that a cut does lose unsynced records. The starts of the nodes
/// take most of the time, so `./test` builds their AOT caches unless `moldau.aot.skip` is set.
@Tag(Tier.FULL)
class PowerCutUnderLoadIT {
    private static final int CUTS = Integer.getInteger("moldau.power.cuts", 2);
    private static final String RECORDS = "records";
    private static final int PARTITIONS = 300;
    private static final String TRANSFERS = "transfers";
    private static final int TRANSFER_PARTITIONS = 6;
    private static final List<FileSystem> THREE_NODES = List.of(EXT4, XFS, EXT4);
    private static final String CACHING = "log.write.caching=true";
    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    /// Coprime with the number of partitions, so that each log mixes small batches, which are
    /// synced in the journal, with large ones, which are synced in their segment.
    private static final int LARGE_RECORD_EVERY = 199;

    private static final int LARGE_RECORD_BYTES = 300_000;
    private static final int BURST_RECORDS = 3_000;

    /// A transaction outlasts the restart of the cluster.
    private static final Map<String, Object> PATIENT_TRANSACTIONS =
            Map.of(
                    "transaction.timeout.ms",
                    (int) TIMEOUT.toMillis(),
                    "max.block.ms",
                    TIMEOUT.toMillis());

    private final Random random = new Random();
    private PowerCutCluster cluster;
    private List<Integer> allNodes;
    private ClusterView view;
    private IdempotentProducers producers;
    private NumberedTransactionProducer transactions;
    private TailingConsumer consumer;

    @Test
    void cutsOfAllThreeNodesLoseNothing() throws IOException {
        start("power-cut-all", THREE_NODES);

        cutRepeatedly(CUTS, _ -> allNodes);

        verifyNothingIsLost();
    }

    @Test
    void cutsOfOneOfThreeNodesLoseNothing() throws IOException {
        start("power-cut-one", THREE_NODES);

        cutRepeatedly(CUTS, cut -> List.of(allNodes.get(cut % allNodes.size())));

        verifyNothingIsLost();
    }

    @ParameterizedTest
    @EnumSource
    void cutsOfASingleNodeLoseNothing(FileSystem fileSystem) throws IOException {
        start("power-cut-" + fileSystem, List.of(fileSystem));

        cutRepeatedly(CUTS, _ -> allNodes);

        verifyNothingIsLost();
    }

    @Test
    void theJournalIsReplayedIntoTheReserveOfAFullDisk() throws IOException {
        int reserveBytes = 64 << 20;
        start("power-cut-full", List.of(XFS), "disk.reserve.bytes=" + reserveBytes);
        cluster.syncReserve(1, reserveBytes);
        producers.pad(_ -> 4_000);
        long cutAt = producers.acknowledgedCount() + BURST_RECORDS;
        producers.burst(BURST_RECORDS);
        await().atMost(TIMEOUT).until(() -> producers.acknowledgedCount() >= cutAt);
        stopClients();
        cluster.cutPower(allNodes);
        cluster.disk(1).fillUntil(4 << 20);

        cluster.restart(allNodes);

        assertThat(anomalies(stopClientsAndReadBack())).isEmpty();
    }

    @Test
    void withWriteCachingACutOfAllThreeNodesLosesRecords() throws IOException {
        start("power-cut-cached-all", THREE_NODES, CACHING);

        cutRepeatedly(1, _ -> allNodes);

        verifyRecordsAreLost();
    }

    @ParameterizedTest
    @EnumSource
    void withWriteCachingACutOfASingleNodeLosesRecords(FileSystem fileSystem) throws IOException {
        start("power-cut-cached-" + fileSystem, List.of(fileSystem), CACHING);

        cutRepeatedly(1, _ -> allNodes);

        verifyRecordsAreLost();
    }

    private void start(String name, List<FileSystem> fileSystems, String... overrides)
            throws IOException {
        int size = fileSystems.size();
        allNodes = IntStream.rangeClosed(1, size).boxed().toList();
        cluster = new PowerCutCluster(name, size, overrides);
        cluster.start(fileSystems);
        var bootstrap = cluster.bootstrap();
        view = new ClusterView(bootstrap);
        view.awaitNodes(size);
        var clients = TestClients.of(bootstrap);
        clients.createTopic(new NewTopic(RECORDS, PARTITIONS, (short) size));
        clients.createTopic(new NewTopic(TRANSFERS, TRANSFER_PARTITIONS, (short) size));

        producers = new IdempotentProducers(bootstrap, RECORDS, PARTITIONS);
        producers.probeEvery(Duration.ofSeconds(1));
        producers.pad(value -> value % LARGE_RECORD_EVERY == 0 ? LARGE_RECORD_BYTES : 0);
        transactions =
                new NumberedTransactionProducer(
                        bootstrap, TRANSFERS, TRANSFER_PARTITIONS, PATIENT_TRANSACTIONS);
        consumer = new TailingConsumer(bootstrap, RECORDS, PARTITIONS);
        producers.start(1);
        transactions.start();
        consumer.start();
        awaitRecovery();
    }

    /// @param nodesOfCut returns the nodes that lose power in the cut with the given number
    private void cutRepeatedly(int cuts, IntFunction<List<Integer>> nodesOfCut) throws IOException {
        for (int cut = 1; cut <= cuts; cut++) {
            long startNanos = System.nanoTime();
            var nodes = nodesOfCut.apply(cut);
            long cutAt = producers.acknowledgedCount() + random.nextInt(100, BURST_RECORDS / 2);
            producers.burst(BURST_RECORDS);
            await().atMost(TIMEOUT)
                    .pollInterval(Duration.ofMillis(5))
                    .until(() -> producers.acknowledgedCount() >= cutAt);
            cluster.cutPower(nodes);
            producers.burst(0);
            cluster.restart(nodes);
            awaitRecovery();
            System.out.printf(
                    "cut %s of the nodes %s took %s ms; %s records acknowledged, %s transactions committed%n",
                    cut,
                    nodes,
                    Duration.ofNanos(System.nanoTime() - startNanos).toMillis(),
                    producers.acknowledgedCount(),
                    transactions.committedCount());
        }
    }

    /// Waits until every partition accepts records and has all its replicas, and every client that
    /// has not failed makes progress.
    private void awaitRecovery() {
        long nowNanos = System.nanoTime();
        int committed = transactions.committedCount();
        int received = consumer.receivedCount();
        await("an acknowledgement from every partition")
                .atMost(TIMEOUT)
                .until(() -> producers.allAcknowledgedSince(nowNanos));
        await("a transaction")
                .atMost(TIMEOUT)
                .until(() ->
                        transactions.committedCount() > committed
                                || !transactions.failures().isEmpty());
        await("a consumed record")
                .atMost(TIMEOUT)
                .until(() -> consumer.receivedCount() > received || !consumer.failures().isEmpty());
        view.awaitFullIsr(RECORDS);
        view.awaitFullIsr(TRANSFERS);
    }

    private void verifyNothingIsLost() {
        var found = stopClientsAndReadBack();
        assertThat(anomalies(found)).isEmpty();
        assertThat(receivedButMissing(found)).as("lost records that were consumed").isEmpty();
        assertThat(producers.failures()).isEmpty();
        assertThat(consumer.failures()).isEmpty();
        assertThat(transactions.failures()).isEmpty();
        assertThat(transactions.readCommitted()).isEqualTo(transactions.expected());
        var health =
                CliInvocation.run("cluster", "health", "--wait", "60", "-b", cluster.bootstrap());
        assertThat(health.output())
                .contains("The cluster is healthy.")
                .doesNotContain("lost-records");
    }

    private void verifyRecordsAreLost() {
        var found = stopClientsAndReadBack();
        long lost =
                anomalies(found).stream()
                        .filter(anomaly -> anomaly.kind() == Anomaly.Kind.LOST_WRITE)
                        .count();
        System.out.printf(
                "%s of %s acknowledged records were lost%n", lost, producers.acknowledgedCount());
        assertThat(lost).as("lost records that were acknowledged").isPositive();
        assertThat(receivedButMissing(found)).as("lost records that were consumed").isNotEmpty();
    }

    private List<DeliveryEvent> stopClientsAndReadBack() {
        stopClients();
        return ProducedRecordReader.readBack(cluster.bootstrap(), RECORDS, PARTITIONS);
    }

    private List<Anomaly> anomalies(List<DeliveryEvent> found) {
        var history = new ArrayList<>(producers.history());
        history.addAll(found);
        return DeliveryChecker.check(history);
    }

    private List<DeliveryEvent> receivedButMissing(List<DeliveryEvent> found) {
        var remaining = new HashSet<>(found);
        return consumer.received().stream().filter(record -> !remaining.contains(record)).toList();
    }

    private void stopClients() {
        if (consumer != null) {
            producers.close();
            transactions.close();
            consumer.close();
        }
    }

    @AfterEach
    void stop() {
        try (var _ = cluster;
                var _ = view) {
            stopClients();
        }
    }
}

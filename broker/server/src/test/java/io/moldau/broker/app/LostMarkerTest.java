package io.moldau.broker.app;

import static io.moldau.broker.app.TestNodes.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.moldau.metadata.TransactionsImage;
import io.moldau.testing.Tier;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.FutureTask;
import java.util.function.IntFunction;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// All nodes lose power, and with it the end of one partition, from a transaction's marker on. The
/// transaction's other partition is complete. Each case has its own producer and topic.
class LostMarkerTest {
    private static final int CUT = 0;
    private static final int INTACT = 1;

    /// What the producer does after the transaction whose marker is lost.
    private enum Next {
        NOTHING,
        /// It ends a transaction with the other outcome, and commits a third one.
        ENDS_MORE,
        /// It begins a transaction before the cut. After it, that one gets its record and the other
        /// outcome.
        SPANS_THE_CUT,
        /// A new instance commits a transaction.
        IS_REPLACED
    }

    private record Case(boolean keepsEpoch, boolean commits, Next next) {
        String name() {
            return "%s-%s-%s"
                    .formatted(keepsEpoch ? "v1" : "v2", commits ? "commit" : "abort", next);
        }

        List<String> visibleValues() {
            return commits
                    ? List.of("first")
                    : next == Next.SPANS_THE_CUT ? List.of("second") : List.of();
        }
    }

    @TempDir Path root;
    private final InProcessNodes nodes = new InProcessNodes();
    private final Map<Case, KafkaProducer<String, String>> producers = new HashMap<>();

    @AfterEach
    void stop() {
        producers.values().forEach(producer -> producer.close(Duration.ZERO));
        nodes.close();
    }

    @Test
    void withOneReplicaEachTransactionKeepsItsOutcome() throws Exception {
        eachTransactionKeepsItsOutcome(1);
    }

    @Test
    @Tag(Tier.FULL)
    void withThreeReplicasEachTransactionKeepsItsOutcome() throws Exception {
        eachTransactionKeepsItsOutcome(3);
    }

    /// Here the node keeps running, and has searched the log for lost markers before it fails.
    @Test
    void aLogThatIsReopenedWithoutAMarkerKeepsTheOutcome() throws Exception {
        // given
        nodes.startAll(1, settingsOf(1));
        await().atMost(TIMEOUT).until(() -> nodes.areReady(1));
        var committed = new Case(true, true, Next.NOTHING);
        createTopic(committed, 1);
        runUntilTheCut(committed);
        await().atMost(TIMEOUT).until(() -> transactions().decided().isEmpty());
        var name = new TopicPartition(committed.name(), CUT);
        var partition = nodes.node(1).storage().replicaManager().partition(name);

        // when
        var failure =
                new FutureTask<>(() -> {
                    partition.replica().logHandle().fail(new IllegalStateException("injected"));
                    keepFirstBatch(1, committed);
                    return true;
                });
        partition.shard().execute(failure);
        failure.get();
        transact(producers.get(committed), committed, "second", false);

        // then
        awaitMarkers(List.of(name));
        assertThat(nodes.clients().readCommitted().read(name))
                .extracting(record -> record.value())
                .containsExactly("first");
        // The search is repeated only in a new leader epoch.
        assertThat(nodes.node(1).image().partition(name.topic(), CUT).leaderEpoch()).isPositive();
    }

    private void createTopic(Case each, int replicas) throws Exception {
        nodes.clients()
                .createTopic(
                        new NewTopic(each.name(), 2, (short) replicas)
                                .configs(Map.of("write.caching", "true")));
    }

    private void eachTransactionKeepsItsOutcome(int count) throws Exception {
        // given
        var settings = settingsOf(count);
        nodes.startAll(count, settings);
        await().atMost(TIMEOUT).until(() -> nodes.areReady(count));
        var cases = cases();
        for (var each : cases) {
            createTopic(each, count);
            runUntilTheCut(each);
        }
        await().atMost(TIMEOUT).until(() -> transactions().decided().isEmpty());

        // when
        for (int id = count; id >= 1; id--) {
            nodes.kill(id);
        }
        for (int id = 1; id <= count; id++) {
            losePageCache(id, cases);
        }
        nodes.startAll(count, settings);
        for (var each : cases) {
            if (each.next() == Next.SPANS_THE_CUT) {
                end(producers.get(each), !each.commits());
            }
        }

        // then
        var partitions = cases.stream().map(each -> new TopicPartition(each.name(), CUT)).toList();
        awaitMarkers(partitions);
        var expected = new TreeMap<String, List<String>>();
        var visible = new TreeMap<String, List<String>>();
        for (var each : cases) {
            expected.put(each.name(), each.visibleValues());
            visible.put(each.name(), new ArrayList<>());
        }
        nodes.clients()
                .readCommitted()
                .read(partitions.toArray(TopicPartition[]::new))
                .forEach(record -> visible.get(record.topic()).add(record.value()));
        assertThat(visible).containsExactlyEntriesOf(expected);
    }

    private static List<Case> cases() {
        var cases = new ArrayList<Case>();
        for (var next : Next.values()) {
            for (boolean keepsEpoch : List.of(true, false)) {
                cases.add(new Case(keepsEpoch, true, next));
                cases.add(new Case(keepsEpoch, false, next));
            }
        }
        return cases;
    }

    /// The listeners keep their ports, so that the producers outlast the restart.
    private IntFunction<Map<String, String>> settingsOf(int count) {
        var addresses = TestNodes.freeAddresses(count);
        return id -> {
            var settings = new HashMap<>(nodes.joinSettings(id, count));
            settings.put("node.id", Integer.toString(id));
            settings.put("listeners", "PLAINTEXT://" + addresses.get(id - 1));
            settings.put("metadata.log.dir", root.resolve("metadata" + id).toString());
            return DataFixture.settings(settings, root.resolve("logs" + id));
        };
    }

    private TransactionsImage transactions() {
        return nodes.node(1).image().transactions();
    }

    private void runUntilTheCut(Case each) throws ReflectiveOperationException {
        var producer = startProducer(each);
        transact(producer, each, "first", each.commits());
        switch (each.next()) {
            case NOTHING -> {}
            case ENDS_MORE -> {
                transact(producer, each, "second", !each.commits());
                transact(producer, each, "third", true);
            }
            case SPANS_THE_CUT -> {
                producer.beginTransaction();
                var _ = producer.send(new ProducerRecord<>(each.name(), CUT, null, "second"));
                if (each.keepsEpoch()) {
                    await().atMost(TIMEOUT)
                            .until(() -> transactions().get(each.name()).open() != null);
                }
            }
            case IS_REPLACED -> {
                producer.close();
                transact(startProducer(each), each, "second", true);
            }
        }
    }

    /// The producer sends its batches only when it is flushed.
    private KafkaProducer<String, String> startProducer(Case each)
            throws ReflectiveOperationException {
        var producer =
                nodes.clients()
                        .with("transactional.id", each.name())
                        .with("transaction.timeout.ms", 600_000)
                        .with("linger.ms", 600_000)
                        .with("delivery.timeout.ms", 900_000)
                        .with("retry.backoff.ms", 10)
                        .with("enable.metrics.push", false)
                        .producer();
        producers.put(each, producer);
        if (each.keepsEpoch()) {
            useTransactionVersion1(producer);
        }
        producer.initTransactions();
        return producer;
    }

    /// The Java producer has no setting for this. If it ignores the cluster's features, it keeps
    /// its epoch as librdkafka does.
    private static void useTransactionVersion1(KafkaProducer<?, ?> producer)
            throws ReflectiveOperationException {
        var managerField = KafkaProducer.class.getDeclaredField("transactionManager");
        managerField.setAccessible(true);
        var manager = managerField.get(producer);
        var featuresEpoch = manager.getClass().getDeclaredField("latestFinalizedFeaturesEpoch");
        featuresEpoch.setAccessible(true);
        featuresEpoch.setLong(manager, Long.MAX_VALUE);
    }

    private void transact(
            KafkaProducer<String, String> producer, Case each, String value, boolean commits) {
        producer.beginTransaction();
        var _ = producer.send(new ProducerRecord<>(each.name(), CUT, null, value));
        var _ = producer.send(new ProducerRecord<>(each.name(), INTACT, null, value));
        end(producer, commits);
    }

    private static void end(KafkaProducer<String, String> producer, boolean commits) {
        producer.flush();
        if (commits) {
            producer.commitTransaction();
        } else {
            producer.abortTransaction();
        }
    }

    /// Killing a node in this process flushes its logs, so this also removes the traces of that.
    private void losePageCache(int id, List<Case> cases) throws IOException {
        var logs = root.resolve("logs" + id);
        Files.delete(root.resolve("metadata" + id).resolve("boot.id"));
        try (var files =
                Files.newDirectoryStream(logs, "{.kafka_cleanshutdown,recovery-point-*}")) {
            for (var file : files) {
                Files.delete(file);
            }
        }
        for (var each : cases) {
            keepFirstBatch(id, each);
        }
    }

    private void keepFirstBatch(int id, Case each) throws IOException {
        var segment =
                root.resolve("logs" + id, each.name() + "-" + CUT, "00000000000000000000.log");
        var records = MemoryRecords.readableRecords(ByteBuffer.wrap(Files.readAllBytes(segment)));
        try (var channel = FileChannel.open(segment, StandardOpenOption.WRITE)) {
            channel.truncate(records.batches().iterator().next().sizeInBytes());
        }
    }

    /// The markers must not depend on a `read_committed` consumer, which may come much later.
    private void awaitMarkers(List<TopicPartition> partitions) {
        try (var all = nodes.clients().with("isolation.level", "read_uncommitted").consumer();
                var committed = nodes.clients().readCommitted().consumer()) {
            await().atMost(TIMEOUT)
                    .until(() ->
                            all.endOffsets(partitions).values().stream().allMatch(end -> end > 1));
            await().atMost(TIMEOUT)
                    .until(() ->
                            transactions().decided().isEmpty()
                                    && committed
                                            .endOffsets(partitions)
                                            .equals(all.endOffsets(partitions)));
        }
    }
}

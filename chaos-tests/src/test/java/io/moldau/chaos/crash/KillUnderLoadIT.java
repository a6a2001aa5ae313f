package io.moldau.chaos.crash;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.moldau.chaos.cluster.ClusterView;
import io.moldau.chaos.cluster.EmptyGroupOffsets;
import io.moldau.chaos.load.CommittedOffsetReader;
import io.moldau.chaos.load.CommittingGroup;
import io.moldau.chaos.load.DeliveryChecker;
import io.moldau.chaos.load.DeliveryEvent;
import io.moldau.chaos.load.IdempotentProducers;
import io.moldau.chaos.load.ProducedRecordReader;
import io.moldau.chaos.run.AcceptanceSupport;
import io.moldau.chaos.run.BrokerProcess;
import io.moldau.testing.TestClients;
import io.moldau.testing.Tier;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Kills the broker with `kill -9` at random times while producers send and groups commit offsets.
///
/// System properties: `moldau.kill.rounds` (default 5, and 2 in the default tier),
/// `moldau.kill.seed` (default 1).
class KillUnderLoadIT {
    private static final int ROUNDS =
            Integer.getInteger("moldau.kill.rounds", Tier.runsWholeMatrices() ? 5 : 2);
    private static final long SEED = Long.getLong("moldau.kill.seed", 1);
    private static final int RECORDS_BEFORE_KILL_MAX = 5_000;
    private static final int PARTITIONS = 6;
    private static final int PRODUCERS = 4;
    private static final int GROUPS = 3;
    private static final String TOPIC = "ledger";
    private static final Duration RECOVERY_TIMEOUT = Duration.ofMinutes(1);

    private final List<Long> restartTimesMs = new ArrayList<>();
    private final List<Long> firstAckTimesMs = new ArrayList<>();

    @Test
    void keepsEveryAcknowledgedRecordAndCommit() throws Exception {
        var launch = AcceptanceSupport.launch("kill");
        killUnderLoad(launch);
        assertThat(partitionCount(launch.home().resolve("data"))).isEqualTo(PARTITIONS);
    }

    /// The partitions are spread over two data directories, each with its own checkpoint files.
    @Test
    @Tag(Tier.FULL)
    void keepsRecordsAndCommitsWithTwoDataDirectories() throws Exception {
        var launch = AcceptanceSupport.launch("kill-two-directories");
        var first = launch.home().resolve("data");
        var second = launch.home().resolve("more");

        killUnderLoad(launch.withArguments("--data", first + "," + second));

        assertThat(partitionCount(first)).isBetween(1L, PARTITIONS - 1L);
        assertThat(partitionCount(first) + partitionCount(second)).isEqualTo(PARTITIONS);
        assertThat(second.resolve("recovery-point-offset-checkpoint")).exists();
        assertThat(second.resolve(".kafka_cleanshutdown")).exists();
    }

    private static long partitionCount(Path directory) throws IOException {
        try (var entries = Files.list(directory)) {
            return entries.filter(entry -> entry.getFileName().toString().startsWith(TOPIC + "-"))
                    .count();
        }
    }

    private void killUnderLoad(BrokerProcess.Launch launch) throws Exception {
        System.out.printf("kill -9 under load: %s rounds, -Dmoldau.kill.seed=%s%n", ROUNDS, SEED);
        var random = new Random(SEED);
        var withoutRebalanceDelay = launch.withOverrides("group.initial.rebalance.delay.ms=0");
        try (var broker = BrokerProcess.start(withoutRebalanceDelay)) {
            TestClients.of(broker.bootstrap()).createTopic(TOPIC, PARTITIONS);
            var producers = new IdempotentProducers(broker.bootstrap(), TOPIC, PARTITIONS);
            var groups =
                    IntStream.range(0, GROUPS)
                            .mapToObj(i ->
                                    new CommittingGroup(
                                            broker.bootstrap(), "bookkeeper-" + i, TOPIC))
                            .toList();
            try (producers;
                    var view = new ClusterView(broker.bootstrap())) {
                // The next commit of a running group would hide the loss of an earlier one.
                var offsets = new EmptyGroupOffsets(view.admin(), TOPIC, PARTITIONS);
                producers.start(PRODUCERS);
                for (int round = 1; round <= ROUNDS; round++) {
                    awaitProgress(producers, groups);
                    awaitRecords(producers, random.nextInt(RECORDS_BEFORE_KILL_MAX));
                    offsets.commitNextRound();
                    killAndCheck(broker, producers, groups);
                    assertThat(offsets.fetch()).isEqualTo(offsets.committed());
                }
                awaitProgress(producers, groups);
            } finally {
                groups.forEach(CommittingGroup::close);
            }
            report(producers, groups);
            checkRecords(broker, producers);
            broker.stop();
        }
    }

    private void killAndCheck(
            BrokerProcess broker, IdempotentProducers producers, List<CommittingGroup> groups) {
        broker.kill();
        var history = new ArrayList<DeliveryEvent>();
        groups.forEach(group -> history.addAll(group.acknowledgedCommits()));
        long acknowledged = producers.acknowledgedCount();
        long startNanos = System.nanoTime();
        restartTimesMs.add(broker.start().toMillis());
        await("an acknowledgement")
                .atMost(RECOVERY_TIMEOUT)
                .until(() -> producers.acknowledgedCount() > acknowledged);
        firstAckTimesMs.add(TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNanos));
        try (var admin = TestClients.of(broker.bootstrap()).admin()) {
            for (var group : groups) {
                history.addAll(CommittedOffsetReader.fetch(admin, group.name(), TOPIC, PARTITIONS));
            }
        }
        assertThat(DeliveryChecker.check(history))
                .as("commits after round %s", restartTimesMs.size())
                .isEmpty();
        assertThat(producers.failures()).isEmpty();
    }

    private static void awaitProgress(IdempotentProducers producers, List<CommittingGroup> groups) {
        long acknowledged = producers.acknowledgedCount();
        var commits = groups.stream().map(CommittingGroup::commitCount).toList();
        await("progress")
                .atMost(RECOVERY_TIMEOUT)
                .until(() ->
                        producers.acknowledgedCount() > acknowledged
                                && IntStream.range(0, groups.size())
                                        .allMatch(
                                                i -> groups.get(i).commitCount() > commits.get(i)));
    }

    /// Lets the load run so that the kill happens at a random time.
    private static void awaitRecords(IdempotentProducers producers, int count) {
        producers.burst();
        long target = producers.acknowledgedCount() + count;
        await("acknowledged records")
                .atMost(RECOVERY_TIMEOUT)
                .pollInterval(Duration.ofMillis(1))
                .until(() -> producers.acknowledgedCount() >= target);
    }

    private void checkRecords(BrokerProcess broker, IdempotentProducers producers) {
        var history = new ArrayList<>(producers.history());
        history.addAll(ProducedRecordReader.readBack(broker.bootstrap(), TOPIC, PARTITIONS));
        assertThat(DeliveryChecker.check(history)).isEmpty();
    }

    private void report(IdempotentProducers producers, List<CommittingGroup> groups) {
        System.out.printf(
                "killed %s times: %s records acknowledged, %s commits; restart ms %s; first ack ms"
                        + " %s%n",
                restartTimesMs.size(),
                producers.acknowledgedCount(),
                groups.stream().mapToLong(CommittingGroup::commitCount).sum(),
                restartTimesMs,
                firstAckTimesMs);
    }
}

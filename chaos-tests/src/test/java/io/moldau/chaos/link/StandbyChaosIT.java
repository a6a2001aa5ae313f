package io.moldau.chaos.link;

import static io.moldau.chaos.link.LinkedCluster.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.chaos.proxy.Impairment;
import io.moldau.chaos.workload.NumberedProducer;
import io.moldau.chaos.workload.NumberedProducer.Kind;
import io.moldau.chaos.workload.NumberedProducer.Write;
import io.moldau.testing.Tier;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Exchanges the roles of two clusters of three nodes under load, while nodes are killed and their
/// connection is cut.
@Tag(Tier.FULL)
class StandbyChaosIT {
    private static final int SWITCHOVERS = Integer.getInteger("moldau.pair.switchovers", 10);
    private static final int FAILOVERS = Integer.getInteger("moldau.pair.failovers", 5);
    private static final int WRITES_PER_PHASE = 10;
    private static final int FAULT_DELAY_MS_MAX = 1_500;
    private static final TopicPartition COMPACTED = new TopicPartition("state", 0);

    private record Span(long fromNanos, long toNanos) {
        boolean overlaps(Write write) {
            return write.startNanos() - toNanos < 0 && write.endNanos() - fromNanos > 0;
        }
    }

    private final Random random = new Random(Long.getLong("moldau.seed", 1));
    private final List<NumberedProducer> producers = new ArrayList<>();
    private final List<Span> failovers = new ArrayList<>();
    private final long startNanos = System.nanoTime();
    private volatile PairSite primary;
    private volatile PairSite standby;

    @TempDir Path directory;

    @BeforeEach
    void startPair() throws IOException {
        primary = new PairSite("east", directory);
        standby = new PairSite("west", directory);
        primary.nodes.start();
        standby.nodes.start();
        var create = "topics create %s -r 3 -c segment.ms=2000 -p %s";
        primary.commands.run(create.formatted("orders", 3));
        primary.commands.run(create.formatted("events", 1));
        primary.commands.run(
                create.formatted(
                        "state", "1 -c cleanup.policy=compact -c min.cleanable.dirty.ratio=0.01"));
        primary.commands.run(
                create.formatted(
                        "tiered", "1 -c remote.storage.enable=true -c local.retention.ms=1000"));
        standby.commands.run(
                "link create dr --standby --from %s --standby-address %s"
                        .formatted(primary.linkAddress(), standby.linkAddress()));
    }

    @AfterEach
    void stop() {
        producers.forEach(NumberedProducer::close);
        try (var _ = primary;
                var _ = standby) {
            producers.forEach(each -> log(each.kind() + " restarted after " + each.failures()));
        }
    }

    @Test
    void eachAcknowledgedRecordIsInItsTopicOrSavedAndTheClustersEndEqual() throws Exception {
        var tiered = new TopicPartition("tiered", 0);
        var stateful =
                start(Kind.JAVA_TRANSACTIONAL, orders(0), orders(1), orders(2), tiered, COMPACTED);
        start(Kind.LIBRDKAFKA_TRANSACTIONAL, orders(1), orders(2), tiered);
        start(Kind.JAVA_IDEMPOTENT, new TopicPartition("events", 0));
        var rounds = new ArrayList<Runnable>();
        for (int i = 0; i < Math.max(SWITCHOVERS, FAILOVERS); i++) {
            int round = i;
            if (round < SWITCHOVERS) {
                rounds.add(() -> switchOver(round));
            }
            if (round < FAILOVERS) {
                rounds.add(() -> failOver(round));
            }
        }
        Collections.shuffle(rounds, random);

        for (var round : rounds) {
            awaitWrites();
            repeat(standby, "link status dr --wait");
            round.run();
        }

        awaitWrites();
        producers.forEach(NumberedProducer::close);
        repeat(standby, "link verify dr");
        var ledger = new PairLedger(primary.commands, producers, COMPACTED);
        ledger.addSaved(primary.commands);
        ledger.addSaved(standby.commands);
        log(
                "%s writes were acknowledged, and %s records saved"
                        .formatted(
                                producers.stream().mapToLong(NumberedProducer::acknowledged).sum(),
                                ledger.savedRecords()));
        ledger.checkHistory(directory.resolve("history.edn"));
        ledger.checkLogsOf(standby.commands);
        ledger.checkStateOf(stateful, primary.commands);
        eventually().untilAsserted(() -> ledger.checkStateOf(stateful, standby.commands));
        ledger.checkEachRecordIsKeptOnce(
                write -> failovers.stream().anyMatch(span -> span.overlaps(write)));
        assertThat(ledger.savedRecords() > 0).isEqualTo(FAILOVERS > 0);
    }

    private static TopicPartition orders(int partition) {
        return new TopicPartition("orders", partition);
    }

    private NumberedProducer start(Kind kind, TopicPartition... partitions) {
        var producer =
                new NumberedProducer(
                        kind,
                        List.of(partitions),
                        () ->
                                kind == Kind.LIBRDKAFKA_TRANSACTIONAL
                                        ? primary.nodes.bootstrap()
                                        : primary.nodes.bootstrap()
                                                + ","
                                                + standby.nodes.bootstrap(),
                        directory);
        producers.add(producer);
        return producer;
    }

    private void switchOver(int round) {
        var command = "link switchover dr --timeout 20";
        switch (round % 4) {
            case 0 -> log("switchover without a fault");
            case 1 -> killDuring(standby, command, primary);
            case 2 -> killDuring(standby, command, standby);
            default -> disconnectDuring(standby, command);
        }
        repeat(standby, command);
        exchangeRoles();
    }

    /// One node of the primary is disconnected first, so the partitions are copied unevenly.
    private void failOver(int round) {
        boolean killsPrimary = round % 2 == 0;
        log(killsPrimary ? "failover from a killed primary" : "failover from a running primary");
        long fromNanos;
        try (var _ = primary.impair(1 + random.nextInt(3), Impairment.PARTITION)) {
            awaitWrites();
            try (var _ = primary.disconnect();
                    var _ = standby.disconnect()) {
                awaitWrites();
                fromNanos = System.nanoTime();
                if (killsPrimary) {
                    primary.nodes.kill();
                }
                if (round % 3 == 2) {
                    killDuring(standby, "link promote dr --force", standby);
                }
                repeat(standby, "link promote dr --force");
                exchangeRoles();
                awaitWrites();
            }
        }
        standby.startStoppedNodes();
        switch (round % 3) {
            case 0 -> killDuring(standby, "link failback dr", standby);
            case 1 -> disconnectDuring(standby, "link failback dr");
            default -> log("failback without a fault");
        }
        repeat(standby, "link failback dr");
        failovers.add(new Span(fromNanos, System.nanoTime()));
    }

    private void exchangeRoles() {
        var former = primary;
        primary = standby;
        standby = former;
    }

    private void killDuring(PairSite site, String command, PairSite victim) {
        var attempt = attemptUntilFault(site, command);
        int node = 1 + random.nextInt(3);
        log("killing node %s of %s".formatted(node, victim));
        victim.nodes.node(node).kill();
        victim.startStoppedNodes();
        attempt.join();
    }

    private void disconnectDuring(PairSite site, String command) {
        var attempt = attemptUntilFault(site, command);
        log("cutting the connection");
        try (var _ = primary.disconnect();
                var _ = standby.disconnect()) {
            awaitAtMost(attempt, 10_000);
        }
        attempt.join();
    }

    /// Starts a command, and returns at a random moment of its run.
    private CompletableFuture<?> attemptUntilFault(PairSite site, String command) {
        var attempt =
                CompletableFuture.runAsync(
                        () -> attempt(site, command), Thread.ofPlatform().daemon()::start);
        awaitAtMost(attempt, random.nextInt(FAULT_DELAY_MS_MAX));
        return attempt;
    }

    private static void awaitAtMost(CompletableFuture<?> future, long timeoutMs) {
        future.copy().completeOnTimeout(null, timeoutMs, TimeUnit.MILLISECONDS).join();
    }

    private int attempt(PairSite site, String command) {
        var output = site.commands.attempt(command);
        log("%s: %s exits with %s%n%s".formatted(site, command, output.status(), output.text()));
        return output.status();
    }

    private void repeat(PairSite site, String command) {
        eventually().until(() -> attempt(site, command) == 0);
    }

    private void awaitWrites() {
        var before = producers.stream().map(NumberedProducer::acknowledged).toList();
        for (int i = 0; i < producers.size(); i++) {
            var producer = producers.get(i);
            long target = before.get(i) + WRITES_PER_PHASE;
            eventually()
                    .alias(producer.kind().name())
                    .until(() -> producer.acknowledged() >= target);
        }
    }

    private void log(String text) {
        System.out.println(
                TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - startNanos) + " s: " + text);
    }
}

package io.moldau.cli.link;

import static io.moldau.cli.link.LinkNode.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.moldau.broker.app.InProcessNodes;
import io.moldau.env.FreePorts;
import io.moldau.metadata.link.Pairs;
import io.moldau.proto.link.PairRole;
import io.moldau.testing.Tier;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A primary whose metadata cannot show whether its standby was promoted.
@Tag(Tier.FULL)
class PrimaryWithoutContactTest {
    private final InProcessNodes primaryNodes = new InProcessNodes();
    private final InProcessNodes standbyNodes = new InProcessNodes();
    private final int primaryPort = FreePorts.next();
    private final int standbyPort = FreePorts.next();
    private LinkNode primary;
    private LinkNode standby;
    @TempDir Path directory;

    private void start(int primarySize) throws Exception {
        primaryNodes.startAll(
                primarySize,
                number -> {
                    var settings = settings("primary" + number, number == 1 ? primaryPort : 0);
                    settings.put("node.id", Integer.toString(number));
                    settings.putAll(primaryNodes.joinSettings(number, primarySize));
                    return settings;
                });
        standbyNodes.startAll(1, _ -> settings("standby", standbyPort));
        eventually().until(() -> primaryNodes.areReady(primarySize));
        primary = new LinkNode(primaryNodes, 1);
        standby = new LinkNode(standbyNodes, 1);
        primary.admin()
                .createTopics(List.of(new NewTopic("orders", Map.of(0, List.of(1)))))
                .all()
                .get();
        primary.produce("orders", "a");
        standby.standByFor(primary);
    }

    private Map<String, String> settings(String name, int port) {
        return new HashMap<>(
                Map.of(
                        "log.dir",
                        directory.resolve(name).toString(),
                        "listeners",
                        "PLAINTEXT://127.0.0.1:" + port));
    }

    @AfterEach
    void stop() {
        standby.close();
        primary.close();
    }

    private Duration timeToProduce() throws Exception {
        long began = System.nanoTime();
        primary.produce("orders", "b");
        return Duration.ofNanos(System.nanoTime() - began);
    }

    private Duration timeToCommit() {
        long began = System.nanoTime();
        var offsets = Map.of(new TopicPartition("orders", 0), new OffsetAndMetadata(1));
        primary.admin()
                .alterConsumerGroupOffsets("billing", offsets)
                .all()
                .toCompletionStage()
                .toCompletableFuture()
                .join();
        return Duration.ofNanos(System.nanoTime() - began);
    }

    @Test
    void startedPrimaryWaitsForAPromotedStandbyThatStartsLater() throws Exception {
        start(1);
        primaryNodes.stop(1);
        standby.run("link promote dr --force");
        standbyNodes.stop(1);

        primaryNodes.start(1);
        try (var producer = primary.producer(LinkNode.ADMINISTRATOR)) {
            producer.partitionsFor("orders");
            var sent = producer.send(new ProducerRecord<>("orders", "b"));
            eventually().until(() -> retriesOf(producer) > 0);
            standbyNodes.start(1);

            assertThatThrownBy(sent::get).hasMessageContaining("This cluster is fenced");
        }
        assertThat(primary.read("orders")).containsExactly("0=a");
    }

    private static double retriesOf(Producer<?, ?> producer) {
        return producer.metrics().entrySet().stream()
                .filter(metric -> metric.getKey().name().equals("record-retry-total"))
                .mapToDouble(metric -> (Double) metric.getValue().metricValue())
                .sum();
    }

    @Test
    void deadStandbyDelaysWritesAfterAPauseButNotAfterAQuickRestart() throws Exception {
        start(1);
        standbyNodes.kill(1);

        primaryNodes.advanceClock(Duration.ofMinutes(1));
        var commit = CompletableFuture.supplyAsync(this::timeToCommit);
        assertThat(timeToProduce()).isGreaterThan(Duration.ofSeconds(9));
        assertThat(commit.get()).isGreaterThan(Duration.ofSeconds(9));

        eventually()
                .until(() ->
                        primary.image().links().pairLink().getPair().getUnansweredMs()
                                > System.currentTimeMillis());
        primaryNodes.stop(1);
        primaryNodes.start(1);
        assertThat(timeToProduce()).isLessThan(Duration.ofSeconds(8));
    }

    @Test
    void nodeWithoutAQuorumStopsItsWritesWhenItHearsOfThePromotion() throws Exception {
        start(3);
        var settings = new HashMap<>(LinkNode.ADMINISTRATOR);
        settings.put("acks", "1");
        try (var producer = primary.producer(settings)) {
            LinkNode.send(producer, "orders", "b");
            primaryNodes.kill(2);
            primaryNodes.kill(3);

            standby.run("link promote dr --force");

            eventually()
                    .untilAsserted(() ->
                            assertThatThrownBy(() -> LinkNode.send(producer, "orders", "c"))
                                    .hasMessageContaining("This cluster is fenced"));
        }
        assertThat(Pairs.is(primary.image().links().pairLink(), PairRole.PRIMARY)).isTrue();
    }
}

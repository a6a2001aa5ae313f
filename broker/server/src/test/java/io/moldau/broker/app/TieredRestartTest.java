package io.moldau.broker.app;

import static io.moldau.broker.app.TieredClients.until;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.cli.CommandResult;
import io.moldau.env.Clock;
import io.moldau.testing.Tier;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests a node with a tiered topic whose metadata, store or topic is lost or replaced.
@Tag(Tier.FULL)
class TieredRestartTest {
    @TempDir Path directory;
    private Path store;
    private Path data;
    private BrokerNode node;
    private TieredClients clients;

    @BeforeEach
    void fillTopic() throws Exception {
        store = directory.resolve("store");
        data = directory.resolve("data");
        start(store);
        clients.create("orders", List.of(node.nodeId()));
        clients.produce("orders", 0, 25);
        clients.awaitLocalStart("orders", 20);
    }

    private void start(Path storeRoot) throws IOException {
        start(storeRoot, Map.of(), Clock.system());
    }

    private void start(Path storeRoot, Map<String, String> overrides, Clock clock)
            throws IOException {
        var settings = new HashMap<>(TieredClients.settings(storeRoot));
        settings.putAll(overrides);
        settings.put("remote.storage.sweep.interval.ms", "100");
        settings.put("topic.trash.retention.ms", "3600000");
        node =
                InProcessNodes.startNode(
                        DataFixture.settings(settings, data),
                        List.of(),
                        clock,
                        InProcessNodes.OPTIONS);
        clients = TieredClients.of(node);
    }

    @AfterEach
    void stop() {
        clients.close();
        node.close();
    }

    private void assertRecords(int count) {
        assertThat(clients.readAll("orders")).isEqualTo(IntStream.range(0, count).boxed().toList());
    }

    /// Blocks the first thread that loads a log, which reads the time, until it is closed.
    private static final class BlockedLoad implements Clock, AutoCloseable {
        private final CompletableFuture<Void> reached = new CompletableFuture<>();
        private final CompletableFuture<Void> released = new CompletableFuture<>();

        @Override
        public long wallMs() {
            if (!reached.isDone() && isLoading() && reached.complete(null)) {
                released.join();
            }
            return Clock.system().wallMs();
        }

        private static boolean isLoading() {
            return StackWalker.getInstance()
                    .walk(frames -> frames.anyMatch(f -> f.getClassName().endsWith(".LogLoader")));
        }

        @Override
        public long monotonicNanos() {
            return Clock.system().monotonicNanos();
        }

        @Override
        public void close() {
            released.complete(null);
        }
    }

    @Test
    void aLogThatIsSlowToOpenDoesNotDelayTheOtherPartitionsOfItsShard() throws Exception {
        stop();
        try (var load = new BlockedLoad()) {
            start(store, Map.of("num.io.threads", "1"), load);
            assertThat(load.reached).succeedsWithin(TestNodes.TIMEOUT);

            DataFixture.createAndFill(node, "other", "during");

            assertThat(DataFixture.consume(node, "other", 0)).hasSize(1);
        }
        clients.produce("orders", 25, 45);
        clients.awaitLocalStart("orders", 40);
        assertRecords(45);
    }

    @Test
    void recoveryFromOldMetadataAdoptsTheLaterSegments() throws Exception {
        stop();
        DataFixture.copy(data, directory.resolve("old"));
        start(store);
        clients.produce("orders", 25, 65);
        clients.awaitLocalStart("orders", 60);
        stop();
        DataFixture.remove(data);
        Files.move(directory.resolve("old"), data);

        CommandResult.of("recover --yes --data " + data).assertSuccess();
        start(store);

        clients.produce("orders", 60, 75);
        clients.awaitLocalStart("orders", 70);
        assertRecords(75);
        assertThat(TieredClients.segments(store, node, "orders")).hasSize(7);
    }

    @Test
    void nodeWithAnotherStoreNeitherUploadsNorDeletesLocalRecords() throws Exception {
        stop();
        var other = directory.resolve("other");
        start(other);

        clients.produce("orders", 25, 45);
        until(() ->
                CommandResult.of("cluster health -b " + clients.bootstrap())
                        .text()
                        .contains("same remote.storage.url"));

        assertThat(TieredClients.segments(other, node, "orders")).isEmpty();
        assertThat(clients.offset("orders", OffsetSpec.earliestLocal())).isEqualTo(20);
        stop();
        // A segment from before the start may wait for the check of its time index.
        start(store, Map.of("log.retention.check.interval.ms", "100"), Clock.system());
        clients.awaitLocalStart("orders", 40);
        assertRecords(45);
    }

    @Test
    void trashKeepsTheObjectsAndPurgingEmptiesTheStore() throws Exception {
        clients.admin().deleteTopics(List.of("orders")).all().get();
        stop();
        start(store);

        CommandResult.of("topics undelete orders -b " + clients.bootstrap()).assertSuccess();

        assertRecords(25);
        clients.alter(ConfigResource.Type.BROKER, "", "topic.trash.retention.ms=0");
        clients.admin().deleteTopics(List.of("orders")).all().get();
        until(() -> TieredClients.objects(store).isEmpty());
    }

    @Test
    void linkTiersItsCopyAndFollowsTheStartOfATieredSource() throws Exception {
        var settings =
                DataFixture.settings(TieredClients.settings(store), directory.resolve("target"));
        try (var target = InProcessNodes.startNode(settings);
                var copy = TieredClients.of(target)) {
            var at = " -b " + copy.bootstrap();
            CommandResult.of("link create old --from " + clients.bootstrap() + at).assertSuccess();
            CommandResult.of("link status old --wait" + at).assertSuccess();
            copy.alter(
                    ConfigResource.Type.TOPIC,
                    "orders",
                    "remote.storage.enable=true",
                    "local.retention.bytes=1");
            copy.awaitLocalStart("orders", 10);

            clients.admin()
                    .deleteRecords(
                            Map.of(
                                    new TopicPartition("orders", 0),
                                    RecordsToDelete.beforeOffset(4)))
                    .all()
                    .get();
            clients.produce("orders", 25, 45);
            until(() -> copy.offset("orders", OffsetSpec.earliest()) == 4);
            CommandResult.of("link verify old --wait 60" + at).assertSuccess();
            CommandResult.of("link promote old --leave-source-open --idle 0" + at).assertSuccess();

            assertThat(copy.readAll("orders")).isEqualTo(IntStream.range(4, 45).boxed().toList());
            assertThat(clients.readAll("orders")).as("the clusters share the store").hasSize(41);
        }
    }
}

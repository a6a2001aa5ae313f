package io.moldau.broker.app;

import static io.moldau.broker.app.TieredClients.until;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.apache.kafka.common.config.ConfigResource.Type.BROKER;
import static org.apache.kafka.common.config.ConfigResource.Type.TOPIC;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.admin.model.ProblemList;
import io.moldau.cli.CommandResult;
import io.moldau.env.Clock;
import io.moldau.env.FreePorts;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// What an operator sees of tiered storage: problems, metrics, commands and the admin API.
class TieredOperationsTest {
    @TempDir Path directory;
    private final AtomicLong aheadMs = new AtomicLong();
    private BrokerNode node;
    private TieredClients clients;

    private record AdvancedClock(AtomicLong aheadMs) implements Clock {
        @Override
        public long wallMs() {
            return Clock.system().wallMs() + aheadMs.get();
        }

        @Override
        public long monotonicNanos() {
            return Clock.system().monotonicNanos();
        }
    }

    private void start(Map<String, String> overrides) {
        var settings = new HashMap<>(DataFixture.settings(overrides, directory.resolve("data")));
        settings.put("admin.listen", "127.0.0.1:" + FreePorts.next());
        node =
                InProcessNodes.startNode(
                        settings, List.of(), new AdvancedClock(aheadMs), InProcessNodes.OPTIONS);
        clients = TieredClients.of(node);
    }

    /// Uploads the records 0 to 29, and keeps five more only locally.
    private void startWithRemoteRecords() throws Exception {
        start(TieredClients.settings(directory.resolve("store")));
        clients.create("orders", List.of(node.nodeId()), "retention.ms=86400000");
        clients.produce("orders", 0, 35);
        clients.awaitLocalStart("orders", 30);
    }

    @AfterEach
    void stop() {
        clients.close();
        node.close();
    }

    private CommandResult run(String line) {
        return CommandResult.of(line + " -b " + clients.bootstrap());
    }

    private String get(String path) throws IOException {
        try (var in = URI.create(node.adminUrl().orElseThrow() + path).toURL().openStream()) {
            return new String(in.readAllBytes(), UTF_8);
        }
    }

    private void awaitHealth(String text) {
        until(() -> run("cluster health").text().contains(text));
    }

    @Test
    void probeReportsAnUnusableCacheAndStoreUntilTheyWorkAndLeavesNoObject() throws Exception {
        var store = directory.resolve("store");
        var cache = Files.createFile(directory.resolve("cache"));
        start(
                Map.of(
                        "remote.storage.url",
                        store.toUri().toString(),
                        "remote.storage.cache.dir",
                        cache.toString()));
        awaitHealth(cache + " is not a directory");
        Files.delete(cache);
        awaitHealth("failed to probe the object store: The directory");
        assertThat(get("/metrics")).containsPattern("moldau_remote_failing_tasks 1");

        Files.createDirectory(store);

        until(() -> !run("cluster health").text().contains("object store"));
        assertThat(TieredClients.objects(store)).isEmpty();
    }

    @Test
    void commandsAndMetricsShowBothTiers() throws Exception {
        startWithRemoteRecords();
        assertThat(clients.readAll("orders")).hasSize(35);

        until(() ->
                run("topics describe orders --format json")
                        .assertSuccess()
                        .contains("\"localStartOffset\":30"));
        assertThat(run("topics describe orders").assertSuccess())
                .containsPattern("0 +0 +30 +30 +489 KB +2.9 MB +0 B");
        assertThat(run("topics explain orders").assertSuccess())
                .containsPattern(
                        "remote +0-30 .*3 segments in the object store; the oldest: deleted in .*retention.ms is");
        assertThat(get("/api/v1/topics/orders")).containsPattern("\"remoteBytes\":300\\d{4}");
        assertThat(get("/api/v1/store/requests"))
                .as("the probe, three segments and at least one claim")
                .containsPattern("\"put\",\"requests\":([5-9]|\\d\\d),\"errors\":0");
        assertThat(get("/metrics"))
                .containsPattern("remotelogmetadatacount\\{topic=\"orders\"} 3")
                .containsPattern("remotefetchbytes_total\\{topic=\"orders\"} 300\\d{4}");
        assertThat(run("cluster health").assertSuccess()).doesNotContain("object store");

        clients.create("empty", List.of(node.nodeId()));
        until(() -> run("topics describe empty").text().matches("(?s).*0 +0 +0 +- +0 B.*"));
    }

    @Test
    void reportsUploadsThatDoNotProceedAndWhySegmentsStay() throws Exception {
        startWithRemoteRecords();
        clients.alter(BROKER, "", "remote.log.manager.copy.max.bytes.per.second=1");
        clients.produce("orders", 35, 65);
        until(() ->
                get("/api/v1/topics/orders/tiers").matches("(?s).*\"uploadLagSegments\":[23].*"));

        until(() -> {
            aheadMs.addAndGet(ProblemList.UPLOADS_BEHIND_MS_MAX);
            return run("cluster health").text().contains("an upload lag that has not fallen");
        });

        assertThat(run("topics explain orders").assertSuccess())
                .contains("an older segment is uploaded first", "have not reduced the lag");
        clients.alter(TOPIC, "orders", "remote.log.copy.disable=true", "local.retention.bytes=-2");
        until(() -> !run("cluster health").text().contains("upload lag"));
        assertThat(run("topics explain orders").assertSuccess())
                .contains("not uploaded: remote.log.copy.disable is true; deleted in");
    }

    @Test
    void reportsFailingUploadsAndReadsWhileTheStoreIsAway() throws Exception {
        startWithRemoteRecords();

        Files.move(directory.resolve("store"), directory.resolve("unmounted"));
        clients.produce("orders", 35, 45);

        awaitHealth("failed to upload a segment");
        assertThat(get("/api/v1/topics/orders/records?from=oldest")).contains("is incomplete");
        awaitHealth("failed to read remote records");

        // The store returns without its oldest object.
        Files.delete(
                TieredClients.segments(directory.resolve("unmounted"), node, "orders").getFirst());
        Files.move(directory.resolve("unmounted"), directory.resolve("store"));
        until(() -> {
            get("/api/v1/topics/orders/records?from=oldest");
            return run("cluster health").text().contains("offsets 0 to 9 of orders-0");
        });
    }

    @Test
    void reportsABrokerWithoutAStoreWhileTopicsAreTiered() throws Exception {
        startWithRemoteRecords();
        stop();

        start(Map.of());

        awaitHealth("has no remote.storage.url");
    }

    @Test
    void reportsAPartitionUntilItIsComparedWithTheStoreAfterARecovery() throws Exception {
        startWithRemoteRecords();
        stop();
        var recovery = CommandResult.of("recover --yes --data " + directory.resolve("data"));
        recovery.assertSuccess();
        assertThat(recovery.text())
                .contains("1 tiered topic(s)", "store: orders", "moldau remote strays");
        var settings = TieredClients.settings(directory.resolve("store"));
        Files.move(directory.resolve("store"), directory.resolve("unmounted"));

        start(settings);

        awaitHealth("not been compared with the object store");
        Files.move(directory.resolve("unmounted"), directory.resolve("store"));
        until(() -> !run("cluster health").text().contains("not been compared"));
    }

    @Test
    void recordBrowserAndConsumeWaitForASlowStore() throws Exception {
        startWithRemoteRecords();
        // After the first, each segment takes two seconds.
        clients.alter(BROKER, "", "remote.log.manager.fetch.max.bytes.per.second=500000");
        get("/api/v1/topics/orders/records?from=oldest&limit=1");

        var page = get("/api/v1/topics/orders/records?from=offset&offset=15&partition=0&limit=1");
        var consumed = run("consume orders -o beginning -e -f %o,").assertSuccess();

        assertThat(page).contains("\"offset\":\"15\"");
        assertThat(consumed)
                .contains(
                        IntStream.range(0, 35)
                                .mapToObj(Integer::toString)
                                .collect(Collectors.joining(",")));
    }
}

package io.moldau.broker.admin;

import static io.moldau.log.explain.SegmentReport.NextAction.DELETED;
import static io.moldau.log.explain.SegmentReport.NextAction.KEPT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.moldau.broker.access.RecentDenials;
import io.moldau.broker.acl.AuthorizationRequest;
import io.moldau.broker.acl.AuthorizationResult;
import io.moldau.broker.acl.Resource;
import io.moldau.broker.admin.report.TopicReporter;
import io.moldau.broker.admin.route.PageFormats;
import io.moldau.broker.disk.DiskSpaceLevel;
import io.moldau.broker.disk.SyncTimes;
import io.moldau.broker.group.UpcomingOffsetExpiry;
import io.moldau.broker.http.HttpMemory;
import io.moldau.broker.lag.GroupLags;
import io.moldau.broker.lag.value.GroupLag;
import io.moldau.broker.metrics.ClientTelemetryMetrics;
import io.moldau.broker.metrics.ClusterMetrics;
import io.moldau.broker.metrics.ConnectionMetrics;
import io.moldau.broker.metrics.DiskMetrics;
import io.moldau.broker.metrics.DiskStats;
import io.moldau.broker.metrics.GroupMetrics;
import io.moldau.broker.metrics.LogMetrics;
import io.moldau.broker.metrics.LogStats;
import io.moldau.broker.metrics.MetricSource;
import io.moldau.broker.metrics.NodeMetrics;
import io.moldau.broker.metrics.PartitionChangeCounters;
import io.moldau.broker.metrics.PartitionMetrics;
import io.moldau.broker.metrics.ProcessMetrics;
import io.moldau.broker.metrics.QuorumMetrics;
import io.moldau.broker.metrics.RequestMetrics;
import io.moldau.broker.metrics.SecurityMetrics;
import io.moldau.broker.metrics.TrafficMetrics;
import io.moldau.broker.net.ConnectedClient;
import io.moldau.broker.partition.PartitionReport;
import io.moldau.broker.partition.PartitionStats;
import io.moldau.broker.security.CertificateValidity;
import io.moldau.broker.telemetry.ClientTelemetry;
import io.moldau.broker.traffic.DurationHistogram;
import io.moldau.broker.traffic.NodeTraffic;
import io.moldau.broker.traffic.RequestTimes;
import io.moldau.env.Clock;
import io.moldau.log.LogSummary;
import io.moldau.log.explain.SegmentReport;
import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.MetadataCommand;
import io.moldau.metadata.NodeEndpoint;
import io.moldau.metadata.UserImage;
import io.moldau.metadata.machine.MetadataMachine;
import io.moldau.quorum.QuorumStatus;
import io.moldau.quorum.submit.CommitTimes;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class AdminServerTest {
    private final Node node = new Node();
    private volatile RouteDispatcher routes =
            new RouteDispatcher(1, node.routes(), NoLogin.UNPROTECTED);
    private final AdminServer server =
            AdminServer.open(
                    new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
                    new AllowedHosts(List.of("kafka_1"), List.of()),
                    CompletableFuture.completedFuture(() -> routes),
                    new CompletableFuture<>(),
                    Optional.empty(),
                    HttpMemory::unlimited);
    private final HttpClient client = HttpClient.newHttpClient();
    private final List<Socket> sockets = new ArrayList<>();

    /// A node that has not registered yet.
    private static final class Node {
        private final NodeTraffic traffic = new NodeTraffic();
        private final RequestTimes requestTimes = new RequestTimes();
        private List<GroupLag> lags = List.of();
        private String failure = "";
        private final RecentDenials denials = new RecentDenials(Clock.system());
        private String recovery = "";
        private String localProblem = "";
        private List<String> warnings = List.of();
        private volatile String requestedGroup = "";
        private final Semaphore statsPermits = new Semaphore(Integer.MAX_VALUE);
        private ClusterImage image = ClusterImage.empty();

        List<Route> routes() {
            var routes =
                    new ArrayList<>(
                            new HealthRoutes(
                                            1,
                                            this::image,
                                            this::quorum,
                                            () -> failure,
                                            () -> recovery,
                                            _ -> 1,
                                            () -> "",
                                            () -> localProblem,
                                            () -> warnings)
                                    .routes());
            routes.add(MetricsPage.route(new NodeMetrics(this::metrics)));
            routes.add(DiagnosticPages.clients(1, this::clients, this::clientMetricSummaries));
            routes.add(DiagnosticPages.denials(1, denials));
            routes.add(
                    DiagnosticPages.adminUsers(() ->
                            List.of(
                                    new UserImage("eve\nroot", Map.of(), true),
                                    new UserImage("bob", Map.of(), false))));
            routes.add(
                    DiagnosticPages.rebalances(
                            1,
                            group -> {
                                requestedGroup = group;
                                return List.of();
                            }));
            routes.add(DiagnosticPages.segments(1, this::image, _ -> List.of()));
            return routes;
        }

        List<MetricSource> metrics() {
            return List.of(
                    new PartitionMetrics(1, this::partitions),
                    new GroupMetrics(
                            () -> new GroupLags(lags, List.of()),
                            this::groupMembers,
                            this::expiringOffsets),
                    new TrafficMetrics(traffic::snapshot),
                    new ClientTelemetryMetrics(this::clientMetrics),
                    new RequestMetrics(requestTimes),
                    new ClusterMetrics(
                            1, this::image, this::quorum, new PartitionChangeCounters(1)),
                    new QuorumMetrics(
                            1, this::image, this::quorum, () -> new CommitTimes.Reading(0, 0)),
                    new ProcessMetrics(() -> 0, () -> 90, () -> 256),
                    new ConnectionMetrics(this::connections, () -> 100),
                    new SecurityMetrics(this::certificates, () -> false),
                    new DiskMetrics(this::disks, () -> 4),
                    new LogMetrics(this::logs, () -> 0, () -> 2, () -> 1));
        }

        ClusterImage image() {
            return image;
        }

        QuorumStatus quorum() {
            return new QuorumStatus(1, 3, 77, List.of(), List.of());
        }

        List<ConnectedClient> clients() {
            return List.of(
                    new ConnectedClient(
                            "c1",
                            "PLAINTEXT",
                            "127.0.0.1:5",
                            "User:edu",
                            "two\tnames",
                            "librdkafka",
                            "2.12.0",
                            7,
                            800,
                            90,
                            0,
                            0,
                            250));
        }

        volatile Map<String, Integer> members = Map.of("billing", 2);

        Map<String, Integer> groupMembers() {
            return members;
        }

        List<UpcomingOffsetExpiry> expiringOffsets() {
            return List.of(new UpcomingOffsetExpiry("night", 3, 1_000));
        }

        ClientTelemetry.Snapshot clientMetrics() {
            return new ClientTelemetry.Snapshot(Map.of(), 0);
        }

        Map<String, String> clientMetricSummaries() {
            return Map.of("127.0.0.1:5", "idle 0.90");
        }

        Map<String, Integer> connections() {
            return Map.of("PLAINTEXT", 7);
        }

        List<CertificateValidity> certificates() {
            return List.of(new CertificateValidity("SSL", 12));
        }

        List<DiskStats> disks() {
            return List.of(
                    new DiskStats(
                            "/a",
                            true,
                            DiskSpaceLevel.LOW,
                            500,
                            1_000,
                            "The disk is full.",
                            new DurationHistogram().snapshot(),
                            new SyncTimes.Median(2_500_000, true)),
                    new DiskStats(
                            "/b",
                            false,
                            DiskSpaceLevel.ENOUGH,
                            0,
                            1_000,
                            "The disk has failed.",
                            new DurationHistogram().snapshot(),
                            null));
        }

        LogStats logs() {
            var directory = new LogStats.DirectoryStats("/a", 3, 1, 1_795_278_063_500L);
            return new LogStats(recovery, List.of(directory), 40, 7_000, 2.5, 30, 60, 9_000);
        }

        List<PartitionStats> partitions() {
            statsPermits.acquireUninterruptibly();
            return IntStream.range(0, 10_000)
                    .mapToObj(i ->
                            new PartitionStats(
                                    "t" + i / 10,
                                    i % 10,
                                    i % 2 == 0,
                                    3,
                                    2,
                                    2,
                                    true,
                                    0,
                                    i % 3 == 0 ? -1 : 5,
                                    i % 3 == 0 ? -1 : 7,
                                    100))
                    .toList();
        }
    }

    @AfterEach
    void close() throws IOException {
        for (var socket : sockets) {
            socket.close();
        }
        server.close();
        client.close();
    }

    @Test
    void reportsDaysUntilACertificateExpires() throws Exception {
        assertThat(get("/metrics").body())
                .contains("moldau_certificate_days_left{listener=\"SSL\"} 12");
    }

    @Test
    void listsOneConnectionPerLine() throws Exception {
        assertThat(get("/clients").body().lines().skip(1))
                .containsExactly(
                        String.join(
                                "\t",
                                "1",
                                "c1",
                                "PLAINTEXT",
                                "127.0.0.1:5",
                                "User:edu",
                                "two\ufffdnames",
                                "librdkafka",
                                "2.12.0",
                                "7",
                                "800",
                                "90",
                                "idle 0.90",
                                "250"));
    }

    @Test
    void isLiveUntilAFatalError() throws Exception {
        assertThat(get("/livez").statusCode()).isEqualTo(200);

        node.failure = "The disk has failed.";

        assertThat(get("/livez").statusCode()).isEqualTo(503);
        assertThat(get("/livez").body()).contains("The disk has failed.");
    }

    @Test
    void respondsWhileOtherConnectionsHaveIncompleteRequests() throws Exception {
        // given
        for (var partialRequest : List.of("", "GET /li", "GET /livez HTTP/1.1\r\nX: ")) {
            var socket = new Socket(server.address().getAddress(), server.address().getPort());
            sockets.add(socket);
            socket.getOutputStream().write(partialRequest.getBytes(StandardCharsets.US_ASCII));
        }

        // when / then
        assertThat(get("/livez").statusCode()).isEqualTo(200);
        assertThat(get("/metrics").statusCode()).isEqualTo(200);
    }

    @Test
    void livenessProbeRespondsDuringASlowScrape() throws Exception {
        // given
        int permits = node.statsPermits.drainPermits();
        var scrape =
                client.sendAsync(
                        HttpRequest.newBuilder(uri("/metrics")).build(), BodyHandlers.ofString());
        await().until(node.statsPermits::hasQueuedThreads);

        // when
        int status = get("/livez").statusCode();

        // then
        assertThat(status).isEqualTo(200);
        node.statsPermits.release(permits);
        assertThat(scrape.get(10, TimeUnit.SECONDS).statusCode()).isEqualTo(200);
    }

    @Test
    void segmentsOfAnUnknownTopicAreNotFound() throws Exception {
        var response = get("/segments?topic=nowhere");

        assertThat(response.statusCode()).isEqualTo(404);
        assertThat(response.body()).isEqualTo("There is no topic nowhere.\n");
    }

    @Test
    void rendersSegmentsAsTabSeparatedValues() {
        // given
        var closed = new LogSummary.Segment(0, 100, 5_000, 1_000, 2_000);
        var empty = new LogSummary.Segment(100, 100, 0, 9_000, -1);

        // when
        var segments =
                TopicReporter.segments(
                        3,
                        List.of(
                                new PartitionReport(
                                        1,
                                        true,
                                        10_000,
                                        List.of(
                                                new SegmentReport(
                                                        closed, false, DELETED, 12_000, "old"),
                                                new SegmentReport(
                                                        empty,
                                                        true,
                                                        KEPT,
                                                        Long.MAX_VALUE,
                                                        "empty")),
                                        -1,
                                        null)));

        // then
        assertThat(PageFormats.SEGMENTS.write(3, segments).lines().skip(1))
                .containsExactly(
                        "3\t1\tleader\t0\t100\t5000\t1000\t2000\t8000\tfalse\tdeleted\t12000\told\t",
                        "3\t1\tleader\t100\t100\t0\t\t\t\ttrue\tkept\t\tempty\t");
    }

    @Test
    void isNotReadyBeforeRegistration() throws Exception {
        var response = get("/readyz");

        assertThat(response.statusCode()).isEqualTo(503);
        assertThat(response.body()).contains("not registered");
    }

    private void registerAndUnfence() {
        apply(new MetadataCommand.SetClusterId("admin-cluster-00000001"));
        apply(
                MetadataCommand.RegisterNode.standalone(
                        1,
                        Uuid.randomUuid(),
                        new Uuid(0, 1),
                        List.of(
                                new NodeEndpoint(
                                        "PLAINTEXT", "host", 9092, SecurityProtocol.PLAINTEXT)),
                        null,
                        100_000));
        long epoch = Objects.requireNonNull(node.image.node(1)).nodeEpoch();
        apply(new MetadataCommand.UnfenceNode(1, epoch));
    }

    @Test
    void isNotReadyWhileADiskIsStalled() throws Exception {
        registerAndUnfence();
        node.localProblem = "The directory /a has not responded.";

        var response = get("/readyz");

        assertThat(response.statusCode()).isEqualTo(503);
        assertThat(response.body()).isEqualTo("The directory /a has not responded.\n");
    }

    @Test
    void readyNodeNamesItsFullDirectory() throws Exception {
        registerAndUnfence();
        node.warnings = List.of("The disk of /a is full.");

        var response = get("/readyz");

        assertThat(response.statusCode()).isEqualTo(200);
        assertThat(response.body()).isEqualTo("ok\nThe disk of /a is full.\n");
    }

    @Test
    void isNotReadyBeforeItsLogsAreRecovered() throws Exception {
        // given
        registerAndUnfence();

        // when
        node.recovery = "3 logs to go.";
        var before = get("/readyz");
        node.recovery = "";
        var after = get("/readyz");

        // then
        assertThat(before.statusCode()).isEqualTo(503);
        assertThat(before.body()).isEqualTo("3 logs to go.\n");
        assertThat(after.statusCode()).isEqualTo(200);
    }

    private void apply(MetadataCommand command) {
        node.image = MetadataMachine.decide(command, node.image).image();
    }

    @Test
    void reportsRecoveryCompactionAndScrubMetrics() throws Exception {
        var lines = get("/metrics").body().lines().toList();

        assertThat(lines)
                .contains(
                        "kafka_log_logcleaner_max_clean_time_secs 2.5",
                        "kafka_log_logcleaner_max_buffer_utilization_percent 30.0",
                        "kafka_log_logcleaner_cleaner_recopy_percent 60.0",
                        "kafka_log_logcleanermanager_max_dirty_percent 40.0",
                        "kafka_log_logcleanermanager_time_since_last_run_ms 7000.0",
                        "kafka_log_logcleanermanager_uncleanable_partitions_count{logdirectory=\"/a\"}"
                                + " 1.0",
                        "kafka_log_logmanager_remaininglogstorecover{dir=\"/a\"} 3.0",
                        "moldau_log_scrub_bytes_total 9000.0",
                        "moldau_log_scrub_ended_seconds{directory=\"/a\"} 1.7952780635E9");
    }

    @Test
    void reportsGroupLagLikeKafkaExporter() throws Exception {
        // given
        node.lags =
                List.of(
                        new GroupLag(
                                "billing", new TopicPartition("orders", 0), 5, 7, 10, 500, 2_000),
                        new GroupLag(
                                "billing", new TopicPartition("orders", 1), 7, 9, 9, 0, 2_000));

        // when
        var lines = get("/metrics").body().lines().toList();

        // then
        assertThat(lines)
                .contains(
                        "kafka_consumergroup_current_offset{consumergroup=\"billing\",partition=\"0\",topic=\"orders\"}"
                                + " 5.0",
                        "kafka_consumergroup_lag{consumergroup=\"billing\",partition=\"0\",topic=\"orders\"}"
                                + " 3.0",
                        "kafka_consumergroup_lag_seconds{consumergroup=\"billing\",partition=\"0\",topic=\"orders\"}"
                                + " 1.5",
                        "kafka_consumergroup_lag{consumergroup=\"billing\",partition=\"1\",topic=\"orders\"}"
                                + " 0.0",
                        "kafka_consumergroup_lag_sum{consumergroup=\"billing\",topic=\"orders\"}"
                                + " 3.0",
                        "kafka_consumergroup_current_offset_sum{consumergroup=\"billing\",topic=\"orders\"}"
                                + " 12.0",
                        "kafka_consumergroup_members{consumergroup=\"billing\"} 2.0");
    }

    @Test
    void countsTheGroupsBeyondTheSeriesLimit() throws Exception {
        node.members =
                IntStream.range(0, 50_003)
                        .boxed()
                        .collect(Collectors.toMap(i -> "group-" + i, _ -> 1));

        var lines = get("/metrics").body().lines().toList();

        assertThat(
                        lines.stream()
                                .filter(line -> line.startsWith("kafka_consumergroup_members{"))
                                .count())
                .isEqualTo(50_000);
        assertThat(lines.stream().filter(line -> line.startsWith("moldau_metrics_left_out")))
                .contains("moldau_metrics_left_out{what=\"members\"} 3.0");
    }

    @Test
    void usesOpenMetricsIfTheAcceptHeaderRequestsIt() throws Exception {
        // when
        var response =
                client.send(
                        HttpRequest.newBuilder(uri("/metrics"))
                                .header("Accept", "application/openmetrics-text;version=1.0.0")
                                .build(),
                        BodyHandlers.ofString());

        // then
        assertThat(response.headers().firstValue("Content-Type").orElseThrow())
                .startsWith("application/openmetrics-text");
        assertThat(response.body()).endsWith("# EOF\n");
    }

    @Test
    void safeToStopRespondsWithJson() throws Exception {
        var response = get("/safe-to-stop");

        assertThat(response.statusCode()).isEqualTo(200);
        assertThat(response.headers().firstValue("Content-Type")).contains("application/json");
        assertThat(response.body()).startsWith("{\"safe\":true,");
    }

    @Test
    void reportsEveryPartitionButOffsetsOnlyForOpenLogs() throws Exception {
        var lines = get("/metrics").body().lines().toList();

        assertThat(lines).contains("moldau_quorum_term 3.0", "moldau_quorum_leader 1.0");
        assertThat(lines)
                .contains(
                        "moldau_partition_leader{partition=\"4\",topic=\"t0\"} 1.0",
                        "moldau_partition_log_end_offset{partition=\"4\",topic=\"t0\"} 7.0");
        assertThat(lines)
                .filteredOn(line -> line.startsWith("moldau_partition_leader{"))
                .hasSize(10_000);
        assertThat(lines)
                .noneMatch(line ->
                        line.startsWith(
                                "moldau_partition_log_end_offset{partition=\"3\",topic=\"t0\"}"));
    }

    @Test
    void reportsEveryDiskUnderKafkasNamesWhereTheyExist() throws Exception {
        var lines = get("/metrics").body().lines().toList();

        assertThat(lines)
                .contains(
                        "kafka_log_logmanager_offlinelogdirectorycount 1.0",
                        "kafka_log_logmanager_logdirectoryoffline{logdirectory=\"/a\"} 0.0",
                        "kafka_log_logmanager_logdirectoryoffline{logdirectory=\"/b\"} 1.0",
                        "kafka_server_replicamanager_offlinereplicacount 4.0",
                        "process_open_fds 90.0",
                        "process_max_fds 256.0",
                        "moldau_log_damages_total 2.0",
                        "moldau_log_repairs_total 1.0",
                        "moldau_disk_free_bytes{directory=\"/a\"} 500.0",
                        "moldau_disk_min_free_bytes{directory=\"/a\"} 1000.0",
                        "moldau_disk_sync_median_seconds{directory=\"/a\"} 0.0025",
                        "moldau_disk_full{directory=\"/a\"} 1.0");
    }

    @Test
    void replacesControlCharactersInAdminNames() throws Exception {
        assertThat(get("/admins").body()).isEqualTo("eve\ufffdroot\n");
    }

    @ParameterizedTest
    @CsvSource({
        "/groups?group=a+b, a b",
        "/groups?x=1&group=a%26b%3D%2B&y, a&b=+",
        "/groups/a%2Fb+c/rebalances?group=other, a/b+c"
    })
    void decodesTheGroupParameter(String path, String group) throws Exception {
        assertThat(get(path).statusCode()).isEqualTo(200);
        assertThat(node.requestedGroup).isEqualTo(group);
    }

    @ParameterizedTest
    @CsvSource({
        "/groups, required",
        "/groups?groups=a, required",
        "/groups?group=a&group=b, repeated"
    })
    void rejectsAMissingOrRepeatedParameter(String path, String problem) throws Exception {
        var response = get(path);

        assertThat(response.statusCode()).isEqualTo(400);
        assertThat(response.body()).isEqualTo("The query parameter 'group' is %s.\n", problem);
    }

    @Test
    void anUnknownPathListsTheRoutes() throws Exception {
        var response = get("/metricsx");

        assertThat(response.statusCode()).isEqualTo(404);
        assertThat(response.body()).contains("/metrics");
    }

    private void protect(List<Route> served) {
        routes = new RouteDispatcher(1, served, new NoLogin(true, false));
    }

    @Test
    void protectedProbesHideTheCauseOfAFailure() throws Exception {
        protect(node.routes());
        node.failure = "cannot write /data/orders-0";

        for (var path : List.of("/livez", "/readyz")) {
            var response = get(path);
            assertThat(response.statusCode()).isEqualTo(503);
            assertThat(response.body()).contains("has failed").doesNotContain("orders");
        }
    }

    @Test
    void aProtectedProbeHidesTheErrorOfAnOfflineDirectory() throws Exception {
        protect(node.routes());
        registerAndUnfence();
        node.warnings = List.of("cannot write /data/orders-0");

        assertThat(get("/readyz").body())
                .startsWith("ok\nA data directory")
                .doesNotContain("orders");
    }

    @Test
    void aProtectedProbeHidesTheStalledDirectory() throws Exception {
        protect(node.routes());
        node.localProblem = "/data has not responded";

        assertThat(get("/readyz").body()).contains("stalled").doesNotContain("/data");
    }

    @Test
    void aProtectedNodeHidesTheMessageOfAnException() throws Exception {
        protect(
                List.of(
                        Route.unrestricted(
                                "/failing",
                                _ -> {
                                    throw new IllegalStateException("orders-0");
                                })));

        assertThat(get("/failing").body()).isEqualTo("The request failed. See the node's log.\n");
    }

    private HttpResponse<String> get(String path) throws IOException, InterruptedException {
        return client.send(HttpRequest.newBuilder(uri(path)).build(), BodyHandlers.ofString());
    }

    private URI uri(String path) {
        return URI.create("http://127.0.0.1:" + server.address().getPort() + path);
    }

    @Test
    void listsARepeatedDenialOnceWithItsCount() throws Exception {
        var request =
                new AuthorizationRequest(
                        "User:eve", "10.0.0.9", AclOperation.READ, Resource.topic("orders"));
        for (int i = 0; i < 3; i++) {
            node.denials.add(
                    request, new AuthorizationResult.NoMatchingAllow(), ApiKeys.FETCH, "a\tb");
        }

        assertThat(get("/denials").body().lines().skip(1))
                .singleElement()
                .asString()
                .contains("\t3\tUser:eve\t10.0.0.9\ta\ufffdb\tFetch\tREAD\tTOPIC\torders\tno ACL");
    }
}

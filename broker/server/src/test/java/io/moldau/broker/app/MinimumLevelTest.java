package io.moldau.broker.app;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.awaitility.Awaitility.await;

import io.moldau.broker.client.ClusterClient;
import io.moldau.broker.config.BrokerConfig;
import io.moldau.broker.config.SettingSources;
import io.moldau.cli.CommandResult;
import io.moldau.env.Clock;
import io.moldau.env.FreePorts;
import io.moldau.metadata.FeatureLevel;
import io.moldau.metadata.MetadataCommand;
import io.moldau.metadata.MetadataCommand.CreateTopic;
import io.moldau.metadata.MetadataCommand.EnsureUser;
import io.moldau.metadata.MetadataCommand.FenceNode;
import io.moldau.metadata.MetadataCommand.RaiseFeatureLevel;
import io.moldau.metadata.MetadataCommand.RegisterNode;
import io.moldau.metadata.MetadataCommand.UnfenceNode;
import io.moldau.metadata.MinimumLevel;
import io.moldau.metadata.NodeEndpoint;
import io.moldau.metadata.Outcome;
import io.moldau.quorum.MetadataQuorum;
import io.moldau.quorum.common.QuorumConfig;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.CreateTopicsResponseData;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataRequestData.MetadataRequestTopic;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Node 1 starts in a cluster at level 14, in which node 2 has last registered with that level.
class MinimumLevelTest {
    private static final int OLD_LEVEL = 14;

    @TempDir Path directory;
    private final String address = "127.0.0.1:" + FreePorts.next();
    private List<String> topicsOfOldNode = List.of();

    @Test
    void servesNoClientsAndNamesTheMissingNode() throws Exception {
        try (var node = openWithOldNode();
                var client = new ClusterClient(Map.of("bootstrap.servers", address))) {
            await().atMost(TestNodes.TIMEOUT).until(() -> !node.image().node(1).fenced());
            var broker = client.anyBroker();
            var metadata =
                    new MetadataRequestData()
                            .setTopics(List.of(new MetadataRequestTopic().setName("orders")))
                            .setAllowAutoTopicCreation(true);

            client.send(broker, metadata, Short.MAX_VALUE, MetadataResponseData.class);

            assertThat(node.image().topics()).isEmpty();
            assertThatIOException()
                    .isThrownBy(() ->
                            client.send(
                                    broker,
                                    new CreateTopicsRequestData(),
                                    Short.MAX_VALUE,
                                    CreateTopicsResponseData.class));
            for (var path : List.of("/readyz", "/api/v1/topics")) {
                var response = get(node, path);
                assertThat(response.statusCode()).isEqualTo(503);
                assertThat(response.body()).contains("this version: 2.", MinimumLevel.UPGRADE_STEP);
            }
            assertThat(get(node, "/metrics").statusCode()).isEqualTo(200);
        }
    }

    @Test
    void servesAtTheMinimumLevelOnceTheLostNodeIsRemoved() {
        try (var node = openWithOldNode()) {
            CommandResult.of("nodes list -b " + address).assertSuccess();
            assertThat(CommandResult.of("cluster health -b " + address).text())
                    .contains(MinimumLevel.UPGRADE_STEP);

            CommandResult.of("nodes remove 2 --force -b " + address).assertSuccess();

            assertThat(node.awaitServing()).isTrue();
            assertThat(node.image().featureLevel()).isEqualTo(FeatureLevel.MINIMUM);
            CommandResult.of("topics create orders -b " + address).assertSuccess();
        }
    }

    @Test
    void aRemovalCannotAcceptDataLossAndNamesTheOfflinePartitions() {
        topicsOfOldNode = List.of("single");
        try (var _ = openWithOldNode()) {
            var refused =
                    CommandResult.of("nodes remove 2 --force --accept-data-loss -b " + address);
            var removed = CommandResult.of("nodes remove 2 --force -b " + address);

            assertThat(refused.text())
                    .contains("was not removed", "without that option", "--unclean");
            assertThat(removed.text()).contains("Node 2 was removed.", "stay offline: single-0.");
        }
    }

    @Test
    void aCommandThatTimesOutNamesTheLevel() {
        try (var node = openWithOldNode()) {
            await().atMost(TestNodes.TIMEOUT).until(() -> !node.image().node(1).fenced());
            var options = " -X request.timeout.ms=1000 -X default.api.timeout.ms=1000 -b ";

            assertThat(CommandResult.of("acls list" + options + address).text())
                    .contains("timed out", "feature level 14", "moldau cluster health");
        }
    }

    @Test
    void aWrongPasswordIsRejectedIfTheUsersOfTheStartExist() throws Exception {
        var root = TestNodes.user("root", true);
        var settings = settings();
        settings.putAll(TestNodes.SECURED);
        settings.put("listeners", "SASL_PLAINTEXT://" + address);
        var config = BrokerConfig.load(SettingSources.of(settings));
        writeOldMetadata(config, OptionalInt.empty(), new EnsureUser(root));
        var password = Files.writeString(directory.resolve("password"), "wrong");

        try (var node =
                BrokerNode.open(config, List.of(root), Clock.system(), InProcessNodes.OPTIONS)) {
            await().atMost(TestNodes.TIMEOUT).until(() -> !node.image().node(1).fenced());
            var line =
                    "nodes list -b %s --user root --user-password-file %s"
                            .formatted(address, password);

            assertThat(CommandResult.of(line).text()).contains("Authentication failed");
        }
    }

    @Test
    void theCommandCheckSaysThatAllNodesMustStop() {
        openWithOldNode().close();

        assertThat(CommandResult.of("check --data " + directory.resolve("data")).assertSuccess())
                .contains("feature level 14", MinimumLevel.UPGRADE_STEP);
    }

    /// A node of 0.5.0 supports the minimum level, but serves clients below it too.
    @ParameterizedTest
    @ValueSource(ints = {OLD_LEVEL, FeatureLevel.MINIMUM})
    void staysFencedWhileAnEarlierVersionIsAliveAndStopsWhileItWaits(int levelOfLiveNode) {
        var waiting = new CompletableFuture<String>();
        CompletableFuture<Boolean> serving;
        try (var node =
                openWithOldNode(
                        OptionalInt.of(levelOfLiveNode),
                        InProcessNodes.OPTIONS.withOnWaiting(reason -> {
                            if (!reason.isEmpty()) {
                                waiting.complete(reason);
                            }
                        }))) {
            serving = CompletableFuture.supplyAsync(node::awaitServing, Thread.ofVirtual()::start);

            assertThat(waiting.join()).contains(MinimumLevel.UPGRADE_STEP, "previous version");
            assertThat(node.image().node(1).fenced()).isTrue();
        }
        assertThat(serving.join()).isFalse();
    }

    private BrokerNode openWithOldNode() {
        return openWithOldNode(OptionalInt.empty(), InProcessNodes.OPTIONS);
    }

    /// @param levelOfLiveNode the highest level of node 3, which is unfenced; empty for no such
    ///   node
    private BrokerNode openWithOldNode(OptionalInt levelOfLiveNode, StartOptions options) {
        var config = BrokerConfig.load(SettingSources.of(settings()));
        writeOldMetadata(config, levelOfLiveNode);
        return BrokerNode.open(config, List.of(), Clock.system(), options);
    }

    private Map<String, String> settings() {
        var settings = new HashMap<String, String>();
        settings.put("listeners", "PLAINTEXT://" + address);
        settings.put("log.dir", directory.resolve("data").toString());
        settings.put("admin.listen", "127.0.0.1:" + FreePorts.next());
        settings.put("cluster.listen", "127.0.0.1:" + FreePorts.next());
        settings.put("broker.session.timeout.ms", "60000");
        settings.put("cluster.upgrade.finalize.after.ms", "-1");
        return settings;
    }

    private void writeOldMetadata(
            BrokerConfig config, OptionalInt levelOfLiveNode, MetadataCommand... more) {
        try (var quorum = MetadataQuorum.start(QuorumConfig.of(config.quorumDir(), 1))) {
            commit(quorum, registration(2, OLD_LEVEL));
            // A restart, after which the cluster is not new.
            commit(quorum, registration(2, OLD_LEVEL));
            commit(quorum, new RaiseFeatureLevel(quorum.image().clusterId(), OLD_LEVEL));
            for (var topic : topicsOfOldNode) {
                var assignment = List.of(List.of(2));
                commit(
                        quorum,
                        new CreateTopic(
                                topic,
                                Uuid.randomUuid(),
                                -1,
                                (short) -1,
                                assignment,
                                Map.of(),
                                0,
                                true));
            }
            commit(quorum, new FenceNode(2, quorum.image().node(2).nodeEpoch()));
            levelOfLiveNode.ifPresent(level -> {
                commit(quorum, registration(3, level));
                commit(quorum, new UnfenceNode(3, quorum.image().node(3).nodeEpoch()));
            });
            List.of(more).forEach(command -> commit(quorum, command));
        }
    }

    static RegisterNode registration(int nodeId, int level) {
        var endpoint =
                new NodeEndpoint(
                        "PLAINTEXT", "127.0.0.1", FreePorts.next(), SecurityProtocol.PLAINTEXT);
        return new RegisterNode(
                nodeId,
                Uuid.randomUuid(),
                new Uuid(nodeId, nodeId),
                List.of(endpoint),
                null,
                null,
                level,
                Long.MAX_VALUE,
                true);
    }

    private static void commit(MetadataQuorum quorum, MetadataCommand command) {
        assertThat(quorum.submit(command).join()).isInstanceOf(Outcome.Accepted.class);
    }

    private static HttpResponse<String> get(BrokerNode node, String path) throws Exception {
        try (var http = HttpClient.newHttpClient()) {
            var uri = URI.create(node.adminUrl().orElseThrow() + path);
            return http.send(HttpRequest.newBuilder(uri).build(), BodyHandlers.ofString());
        }
    }
}

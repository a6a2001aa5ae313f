package io.moldau.broker.app;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.moldau.broker.app.remote.AwsConventions;
import io.moldau.broker.app.remote.ObjectStoreSetup;
import io.moldau.broker.config.BrokerConfig;
import io.moldau.broker.config.SettingSources;
import io.moldau.metadata.NodeReports;
import io.moldau.quorum.MetadataQuorum;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.platform.commons.support.ReflectionSupport;

/// The server of the store never responds.
class AwsConventionsTest {
    private static final String SETTING = "remote.storage.s3.aws.conventions.enable";
    private static final String ROLE =
            "[default]\naws_access_key_id=id\naws_secret_access_key=secret\nrole_arn=arn:role/logs\n";

    @TempDir Path directory;
    private ServerSocket server;

    @BeforeEach
    void listen() throws IOException {
        server = new ServerSocket(0, 0, InetAddress.getLoopbackAddress());
    }

    @AfterEach
    void close() throws IOException {
        server.close();
    }

    @Test
    void aNodeThatIgnoredItsProfileStartsOnlyWhenTheChangeIsAccepted() throws Exception {
        var settings = withProfile();
        try (var node = InProcessNodes.startNode(settings)) {
            reportIgnoredConventions(node);
        }

        assertThatThrownBy(() -> InProcessNodes.startNode(settings).close())
                .hasMessageContaining("the role arn:role/logs")
                .hasMessageContaining(SETTING + "=true");

        var accepted = new HashMap<>(settings);
        accepted.put(SETTING, "true");
        assertThat(accessAfterStart(accepted)).contains("the role arn:role/logs");
        assertThat(accessAfterStart(settings)).contains("the role arn:role/logs");
    }

    @Test
    void onlyAVariableThatChangesTheAccessStopsANodeOrOneThatJoinsIt() throws Exception {
        var proxy = Map.of("HTTPS_PROXY", "127.0.0.1:1");
        try (var node = InProcessNodes.startNode(withKey())) {
            var settings = withKey();
            settings.remove("remote.storage.s3.endpoint");
            var own = InProcessNodes.config(settings).withNodeId(node.nodeId());
            var endpoint = Map.of("AWS_ENDPOINT_URL", "http://127.0.0.1:1");
            AwsConventions.check(own, node.image(), endpoint);

            reportIgnoredConventions(node);

            AwsConventions.check(own, node.image(), Map.of("AWS_REGION", "eu-west-3"));
            AwsConventions.check(node.config(), node.image(), endpoint);
            for (var config : List.of(own, own.withNodeId(node.nodeId() + 1))) {
                assertThatThrownBy(() -> AwsConventions.check(config, node.image(), endpoint))
                        .hasMessageContaining("select http://127.0.0.1:1/logs");
                assertThatThrownBy(() -> AwsConventions.check(config, node.image(), proxy))
                        .hasMessageContaining("through the proxy");
            }
        }
    }

    @Test
    void aNodeForWhichNothingChangesFollowsLaterChanges() throws Exception {
        try (var node = InProcessNodes.startNode(withKey())) {
            reportIgnoredConventions(node);
        }
        accessAfterStart(withKey());

        assertThat(accessAfterStart(withProfile())).contains("the role arn:role/logs");
    }

    @ParameterizedTest
    @CsvSource({
        "KAFKA_REMOTE_STORAGE_S3_AWS_CONVENTIONS_ENABLE, false",
        "MOLDAU_REMOTE_STORAGE_S3_AWS_CONVENTIONS_ENABLE, false",
        "MOLDAU_REMOTE_STORAGE_NEXT_S3_AWS_CONVENTIONS_ENABLE, false",
        "MOLDAU_BACKUP_SOURCE_S3_AWS_CONVENTIONS_ENABLE, true"
    })
    void aValueOfTheRemovedSettingThatHadAnEffectIsRefused(String variable, String value) {
        var sources = new SettingSources(Map.of(), Map.of(variable, value), Map.of());

        assertThatThrownBy(() -> BrokerConfig.load(sources))
                .hasMessageContaining("aws.conventions.enable was removed");
    }

    /// Stores the report of version 0.3.0.
    private static void reportIgnoredConventions(BrokerNode node) throws Exception {
        var report = NodeReports.update(node.nodeId(), "has.object.store", "true", node.image());
        var quorum =
                ReflectionSupport.tryToReadFieldValue(
                                BrokerNode.class.getDeclaredField("quorum"), node)
                        .get();
        ((MetadataQuorum) quorum).submit(report.orElseThrow()).join();
    }

    private static String accessAfterStart(Map<String, String> settings) {
        try (var node = InProcessNodes.startNode(settings)) {
            return ObjectStoreSetup.storeConfig(node.config()).orElseThrow().access();
        }
    }

    private Map<String, String> withProfile() throws IOException {
        var settings = settings();
        settings.put(
                "remote.storage.s3.credentials.file",
                Files.writeString(directory.resolve("keys"), ROLE).toString());
        return settings;
    }

    private Map<String, String> withKey() {
        var settings = settings();
        settings.put("remote.storage.s3.access.key.id", "id");
        settings.put("remote.storage.s3.secret.access.key", "secret");
        return settings;
    }

    private Map<String, String> settings() {
        var url = "http://127.0.0.1:" + server.getLocalPort();
        var settings = new HashMap<String, String>();
        settings.put("log.dirs", directory.resolve("data").toString());
        settings.put("remote.storage.url", "s3://logs");
        settings.put("remote.storage.s3.endpoint", url);
        settings.put("remote.storage.s3.sts.endpoint", url);
        settings.put("remote.storage.s3.request.timeout.ms", "100");
        settings.put("remote.storage.s3.retries", "0");
        return settings;
    }
}

package io.moldau.broker.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.app.remote.AwsConventions;
import io.moldau.broker.app.remote.ObjectStoreSetup;
import io.moldau.broker.config.BrokerConfig;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A node whose setting is false reports what a node of an earlier release reports. The server of
/// the store never responds.
class AwsConventionsTest {
    private static final String SETTING = "remote.storage.s3.aws.conventions.enable";
    private static final String KEY =
            "[default]\naws_access_key_id=id\naws_secret_access_key=secret\n";
    private static final String ROLE = KEY + "role_arn=arn:role/logs\n";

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
    void upgradedClusterKeepsItsIdentityUntilTheSettingDecides() throws IOException {
        assertThat(accessAfterStart(ROLE, "false")).contains("[default] in");

        try (var node = InProcessNodes.startNode(settings(ROLE, ""))) {
            assertThat(access(node.config())).contains("[default] in");
            var joining = InProcessNodes.config(settings(ROLE, "")).withNodeId(node.nodeId() + 1);
            assertThat(access(AwsConventions.decide(joining, node.image())))
                    .contains("[default] in");
        }

        assertThat(accessAfterStart(ROLE, "")).contains("[default] in");
        assertThat(accessAfterStart(ROLE, "true")).contains("the role arn:role/logs");
        assertThat(accessAfterStart(ROLE, "")).contains("the role arn:role/logs");
    }

    @Test
    void upgradedNodeForWhichNothingChangesFollowsLaterChanges() throws IOException {
        accessAfterStart(KEY, "false");
        accessAfterStart(KEY, "");

        assertThat(accessAfterStart(ROLE, "")).contains("the role arn:role/logs");
    }

    @Test
    void newClusterFollowsTheConventions() throws IOException {
        assertThat(accessAfterStart(ROLE, "")).contains("the role arn:role/logs");
    }

    @Test
    void checkNamesBothIdentitiesAndTheSetting() throws IOException {
        assertThat(AwsConventions.note(InProcessNodes.config(settings(ROLE, ""))).orElseThrow())
                .contains("the role arn:role/logs", "[default] in", SETTING);
        assertThat(AwsConventions.note(InProcessNodes.config(settings(ROLE, "true")))).isEmpty();
    }

    private String accessAfterStart(String profile, String setting) throws IOException {
        try (var node = InProcessNodes.startNode(settings(profile, setting))) {
            return access(node.config());
        }
    }

    private static String access(BrokerConfig config) {
        return ObjectStoreSetup.storeConfig(config).orElseThrow().access();
    }

    private Map<String, String> settings(String profile, String setting) throws IOException {
        var url = "http://127.0.0.1:" + server.getLocalPort();
        var settings = new HashMap<String, String>();
        settings.put("log.dirs", directory.resolve("data").toString());
        settings.put("remote.storage.url", "s3://logs");
        settings.put("remote.storage.s3.endpoint", url);
        settings.put("remote.storage.s3.sts.endpoint", url);
        settings.put("remote.storage.s3.request.timeout.ms", "100");
        settings.put("remote.storage.s3.retries", "0");
        settings.put(
                "remote.storage.s3.credentials.file",
                Files.writeString(directory.resolve("keys"), profile).toString());
        if (!setting.isEmpty()) {
            settings.put(SETTING, setting);
        }
        return settings;
    }
}

package io.moldau.cli.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.app.TestNodes;
import io.moldau.cli.admin.NodeSecurityStatus.Certificate;
import io.moldau.env.BuildInfo;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ClusterInfoTest {
    @Test
    void reportsTheBuildAndCertificateExpiry(@TempDir Path directory) throws Exception {
        try (var node = TestNodes.monitored(directory)) {
            // when
            var text = node.commands().output("cluster", "info");
            var json = node.commands().output("cluster", "info", "--format", "json");

            // then
            assertThat(text)
                    .contains(
                            "Days until the first certificate expires: 1 (node 1, listener"
                                    + " SSL).\n");
            assertThat(json)
                    .contains("\"version\":\"%s\"".formatted(BuildInfo.version()))
                    .contains("\"commit\":\"%s\"".formatted(BuildInfo.commit()))
                    .contains("\"certificateDaysLeft\":1")
                    .contains("\"nodesWithoutAuthorizer\":[]");
        }
    }

    @Test
    void listsTheNodesOfEachBuildDuringAnUpgrade() {
        var upgraded =
                new Config(
                        List.of(
                                new ConfigEntry("build.version", "0.6.0"),
                                new ConfigEntry("build.commit", "1a2b3c4d")));
        var previous =
                new Config(
                        List.of(
                                new ConfigEntry("build.version", "0.5.0"),
                                new ConfigEntry("build.commit", "5e6f7a8b")));

        var versions =
                new NodeVersions(new TreeMap<>(Map.of(1, upgraded, 2, upgraded, 3, previous)));

        assertThat(versions.commits()).isEqualTo("1a2b3c4d,5e6f7a8b");
        assertThat(versions.notice())
                .contains(
                        "The nodes run different builds: 0.6.0 (1a2b3c4d) on node 1, 2; 0.5.0 (5e6f7a8b) on node 3.");
    }

    @Test
    void reportsNodesWithDifferentAuthorizers() {
        var authorizers =
                Map.of(
                        1, "kafka.security.authorizer.AclAuthorizer",
                        2, "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
                        3, "example.Authorizer");

        assertThat(new NodeSecurityStatus(new TreeMap<>(authorizers), List.of()).notices())
                .singleElement()
                .asString()
                .contains("built-in on node 1, 2; example.Authorizer on node 3");
    }

    @Test
    void reportsExpiredCertificatesAndNodesWithoutAnAuthorizer() {
        var security =
                new NodeSecurityStatus(
                        Map.of(1, "kafka.security.authorizer.AclAuthorizer", 2, ""),
                        List.of(new Certificate(1, "listener SSL", -3)));

        assertThat(security.notices())
                .containsExactly(
                        "The certificate of node 1 for listener SSL has expired.",
                        "ACLs are not enforced on node 2: set authorizer.class.name as on node 1.");
    }
}

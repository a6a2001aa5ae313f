package io.moldau.chaos.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.moldau.chaos.load.CommittedOffsetReader;
import io.moldau.chaos.load.DeliveryChecker;
import io.moldau.chaos.load.IdempotentProducers;
import io.moldau.chaos.load.ProducedRecordReader;
import io.moldau.chaos.load.StableGroup;
import io.moldau.chaos.released.ReleasedVersion;
import io.moldau.chaos.released.ReleasedVersion.Version;
import io.moldau.chaos.run.RootLocaleExtension;
import io.moldau.env.TestCertificateAuthority;
import io.moldau.testing.TestClients;
import io.moldau.testing.Tier;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.ScramCredentialInfo;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.clients.admin.UserScramCredentialUpsertion;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/// Upgrades an unsecured cluster of the released version under load, then enables encryption,
/// authentication and ACLs with rolling restarts, following `docs/operate/security.md`.
@Timeout(300)
@ExtendWith(RootLocaleExtension.class)
@Tag(Tier.FULL)
class RollingSecurityEnablementIT {
    private static final String TOPIC = "orders";
    private static final int PARTITIONS = 3;
    private static final String GROUP = "readers";
    private static final String PLAINTEXT = "PLAINTEXT";
    private static final List<String> SECURE_ONLY = List.of("SASL_SSL");
    private static final List<String> BOTH = List.of(PLAINTEXT, "SASL_SSL");

    @TempDir Path directory;
    private TestCertificateAuthority authority;

    private static Map<String, String> with(Map<String, String> settings, String... keysAndValues) {
        var all = new HashMap<>(settings);
        for (int i = 0; i < keysAndValues.length; i += 2) {
            all.put(keysAndValues[i], keysAndValues[i + 1]);
        }
        return all;
    }

    private Map<String, String> tlsAndScramSettings() throws Exception {
        authority = new TestCertificateAuthority(directory.resolve("certificates"));
        var file = Files.writeString(directory.resolve("node.pem"), authority.issue());
        return Map.of(
                "ssl.keystore.type",
                "PEM",
                "ssl.keystore.location",
                file.toString(),
                "sasl.enabled.mechanisms",
                "SCRAM-SHA-512",
                "cluster.secret",
                "0123456789abcdef0123456789abcdef");
    }

    @Test
    void noSendFailsWhileSecurityIsEnabled() throws Exception {
        // given
        var secureSettings = tlsAndScramSettings();
        var authorizerSettings =
                with(
                        secureSettings,
                        "authorizer.class.name",
                        "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
                        "super.users",
                        "User:admin");
        var shop = authority.scramClientConfig("shop", "shops-own");
        var admin = authority.scramClientConfig("admin", "admins-own");
        var version = ReleasedVersion.install("closed");
        version.select(Version.RELEASED);
        try (var nodes = new InProcessCluster(directory)) {
            nodes.startReleased(version.executable(), PLAINTEXT);
            var plaintextBootstrap = nodes.bootstrap(PLAINTEXT);
            var secureBootstrap = nodes.bootstrap("SASL_SSL");
            TestClients.of(plaintextBootstrap)
                    .createTopic(
                            new NewTopic(TOPIC, PARTITIONS, (short) InProcessCluster.COUNT)
                                    .configs(Map.of("min.insync.replicas", "2")));
            var plaintextClients = new Clients(plaintextBootstrap, "open", Map.of());
            var secureClients = new Clients(secureBootstrap, "shop", shop);
            try (plaintextClients;
                    secureClients) {
                plaintextClients.start();

                // when
                try (var view = new ClusterView(plaintextBootstrap)) {
                    nodes.rollingRestart(
                            BOTH,
                            with(secureSettings, "cluster.secret.required", "false"),
                            () -> awaitRecovery(view, plaintextClients));
                    view.finalizeUpgrade();
                    addUsers(view.admin());
                    secureClients.start();
                }
                plaintextClients.close();
                try (var view = new ClusterView(secureBootstrap, admin)) {
                    nodes.rollingRestart(
                            BOTH,
                            with(authorizerSettings, "allow.everyone.if.no.acl.found", "true"),
                            () -> awaitRecovery(view, secureClients));
                    allow(view.admin(), ResourceType.TOPIC, TOPIC);
                    allow(view.admin(), ResourceType.GROUP, GROUP);
                    nodes.rollingRestart(
                            SECURE_ONLY,
                            authorizerSettings,
                            () -> awaitRecovery(view, secureClients));
                }
            }

            // then
            try (var finalView = new ClusterView(secureBootstrap, admin)) {
                var history = new ArrayList<>(plaintextClients.producers.history());
                history.addAll(secureClients.producers.history());
                history.addAll(secureClients.group.acknowledgedCommits());
                history.addAll(
                        CommittedOffsetReader.fetch(finalView.admin(), GROUP, TOPIC, PARTITIONS));
                history.addAll(
                        ProducedRecordReader.readBack(secureBootstrap, TOPIC, PARTITIONS, admin));
                assertThat(DeliveryChecker.check(history)).isEmpty();
            }
            assertThat(Stream.of(plaintextClients, secureClients).flatMap(Clients::failures))
                    .isEmpty();
        }
    }

    private static void awaitRecovery(ClusterView view, Clients clients) {
        view.awaitFullIsr(TOPIC);
        clients.awaitProgress();
    }

    private static void addUsers(Admin admin) throws Exception {
        var credentialInfo = new ScramCredentialInfo(ScramMechanism.SCRAM_SHA_512, 4096);
        admin.alterUserScramCredentials(
                        List.of(
                                new UserScramCredentialUpsertion(
                                        "admin", credentialInfo, "admins-own"),
                                new UserScramCredentialUpsertion(
                                        "shop", credentialInfo, "shops-own")))
                .all()
                .get();
    }

    private static void allow(Admin admin, ResourceType type, String name) throws Exception {
        var acl =
                new AclBinding(
                        new ResourcePattern(type, name, PatternType.LITERAL),
                        new AccessControlEntry(
                                "User:shop", "*", AclOperation.ALL, AclPermissionType.ALLOW));
        admin.createAcls(List.of(acl)).all().get();
    }

    /// A producer and a group member that connect through one listener.
    private static final class Clients implements AutoCloseable {
        private final String address;
        private final Map<String, Object> clientSecurity;
        private final IdempotentProducers producers;
        private StableGroup group;

        private Clients(String address, String name, Map<String, Object> clientSecurity) {
            this.address = address;
            this.clientSecurity = clientSecurity;
            var settings = new HashMap<>(clientSecurity);
            settings.put("client.id", name);
            producers = new IdempotentProducers(address, TOPIC, PARTITIONS, settings);
        }

        private void start() {
            producers.start(1);
            group = new StableGroup(address, GROUP, TOPIC, 1, clientSecurity);
        }

        private void awaitProgress() {
            producers.burst();
            long now = System.nanoTime();
            long commits = group.commitCount();
            await("progress on every partition")
                    .atMost(Duration.ofMinutes(1))
                    .until(() ->
                            producers.allAcknowledgedSince(now) && group.commitCount() > commits);
        }

        private Stream<String> failures() {
            return Stream.concat(producers.failures().stream(), group.failures().stream());
        }

        @Override
        public void close() {
            producers.close();
            if (group != null) {
                group.close();
            }
        }
    }
}

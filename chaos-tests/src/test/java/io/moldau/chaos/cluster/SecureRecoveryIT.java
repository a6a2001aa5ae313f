package io.moldau.chaos.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.moldau.broker.api.security.TestUsers;
import io.moldau.chaos.run.RootLocaleExtension;
import io.moldau.cli.Main;
import io.moldau.cli.common.CliSession;
import io.moldau.env.TestCertificateAuthority;
import io.moldau.testing.TestClients;
import io.moldau.testing.Tier;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.ScramCredentialInfo;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.clients.admin.UserScramCredentialUpsertion;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.errors.SaslAuthenticationException;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/// Runs `moldau recover` on a cluster with TLS between its nodes, SCRAM over TLS, and ACLs.
@ExtendWith(RootLocaleExtension.class)
@Tag(Tier.FULL)
class SecureRecoveryIT {
    private static final String LISTENER = "SASL_SSL";
    private static final String ALLOWED = "orders";
    private static final String DENIED = "payroll";

    @TempDir Path directory;

    @Test
    void usersAndAclsApplyAfterTwoOfThreeDisksAreLost() throws Exception {
        // given
        var certificates = directory.resolve("certificates");
        var authority = new TestCertificateAuthority(certificates);
        var keyStore = Files.writeString(directory.resolve("node.pem"), authority.issue());
        var settings =
                Map.of(
                        "ssl.keystore.type",
                        "PEM",
                        "ssl.keystore.location",
                        keyStore.toString(),
                        "sasl.enabled.mechanisms",
                        "SCRAM-SHA-512",
                        "authorizer.class.name",
                        "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
                        "super.users",
                        "User:admin",
                        "cluster.tls.certificate",
                        certificates.resolve("node.crt").toString(),
                        "cluster.tls.key",
                        certificates.resolve("node.key").toString(),
                        "cluster.tls.trusted",
                        authority.trusted().toString());
        var admin = authority.scramClientConfig("admin", "admin-secret");
        var shop = authority.scramClientConfig("shop", "shop-secret");
        try (var nodes =
                new InProcessCluster(directory, TestUsers.scram("admin", "admin-secret"))) {
            nodes.start(List.of(LISTENER), settings);
            var address = nodes.bootstrap(LISTENER);
            try (var view = new ClusterView(address, admin)) {
                createTopicsAndUser(view);
            }
            assertThat(produce(address, shop, ALLOWED)).isZero();
            nodes.stop();

            // when
            for (int lost = 1; lost < InProcessCluster.COUNT; lost++) {
                Files.move(Path.of(nodes.dataDirectory(lost)), directory.resolve("lost" + lost));
            }
            assertThat(recover(nodes.dataDirectory(0), settings)).isZero();
            nodes.start(List.of(LISTENER), settings);

            // then
            try (var view = new ClusterView(address, admin)) {
                view.awaitFullIsr(ALLOWED);
                await().atMost(Duration.ofMinutes(1))
                        .until(() ->
                                TestClients.get(view.admin().describeMetadataQuorum().quorumInfo())
                                                .voters()
                                                .size()
                                        == InProcessCluster.COUNT);
            }
            assertThat(produce(address, shop, ALLOWED)).isOne();
            assertThatThrownBy(() -> produce(address, shop, DENIED))
                    .hasRootCauseInstanceOf(TopicAuthorizationException.class);
            assertThatThrownBy(() ->
                            produce(address, authority.scramClientConfig("shop", "wrong"), ALLOWED))
                    .hasRootCauseInstanceOf(SaslAuthenticationException.class);
        }
    }

    private static void createTopicsAndUser(ClusterView view) {
        view.awaitNodes(InProcessCluster.COUNT);
        view.create(new NewTopic(ALLOWED, 1, (short) InProcessCluster.COUNT));
        view.create(new NewTopic(DENIED, 1, (short) InProcessCluster.COUNT));
        var credential = new ScramCredentialInfo(ScramMechanism.SCRAM_SHA_512, 4096);
        var user = new UserScramCredentialUpsertion("shop", credential, "shop-secret");
        TestClients.get(view.admin().alterUserScramCredentials(List.of(user)).all());
        var acl =
                new AclBinding(
                        new ResourcePattern(ResourceType.TOPIC, ALLOWED, PatternType.LITERAL),
                        new AccessControlEntry(
                                "User:shop", "*", AclOperation.WRITE, AclPermissionType.ALLOW));
        TestClients.get(view.admin().createAcls(List.of(acl)).all());
        view.awaitFullIsr(ALLOWED);
    }

    private static int recover(String data, Map<String, String> settings) {
        var arguments = new ArrayList<>(List.of("recover", "--yes", "--data", data));
        arguments.addAll(List.of("--override", "listeners=" + LISTENER + "://127.0.0.1:0"));
        settings.forEach(
                (name, value) -> arguments.addAll(List.of("--override", name + "=" + value)));
        return Main.run(
                new CliSession(InputStream.nullInputStream(), System.out, System.err, false),
                arguments.toArray(String[]::new));
    }

    /// Returns the offset of the record.
    private static long produce(String address, Map<String, Object> security, String topic)
            throws Exception {
        var settings = new HashMap<>(security);
        settings.put("bootstrap.servers", address);
        try (var producer = TestClients.of(settings).producer()) {
            return producer.send(new ProducerRecord<>(topic, "value")).get().offset();
        }
    }
}

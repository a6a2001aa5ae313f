package io.moldau.broker.app;

import static io.moldau.broker.app.TestNodes.PASSWORD;
import static org.apache.kafka.clients.admin.ScramMechanism.SCRAM_SHA_256;
import static org.apache.kafka.clients.admin.ScramMechanism.SCRAM_SHA_512;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.moldau.broker.admin.model.AccessModel.SetPasswordRequest;
import io.moldau.broker.admin.model.AccessModel.UserRequest;
import io.moldau.broker.admin.route.ApiRoutes;
import io.moldau.cli.CommandResult;
import io.moldau.testing.TestClients;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ScramCredentialInfo;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.clients.admin.UserScramCredentialDeletion;
import org.apache.kafka.clients.admin.UserScramCredentialUpsertion;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.errors.PolicyViolationException;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// No deletion or Deny ACL leaves a cluster without an administrator who can log in.
class LastAdministratorTest {
    private static final AclBinding GUEST_ADMINISTERS =
            new AclBinding(
                    new ResourcePattern(ResourceType.CLUSTER, "kafka-cluster", PatternType.LITERAL),
                    new AccessControlEntry(
                            "User:guest", "*", AclOperation.ALL, AclPermissionType.ALLOW));

    @TempDir Path directory;

    private InProcessNodes start(Map<String, String> overrides) {
        var settings = new HashMap<>(TestNodes.SECURED);
        settings.putAll(overrides);
        return TestNodes.withApi(directory, 1, settings);
    }

    private static Admin guest(InProcessNodes nodes) {
        var jaas =
                "org.apache.kafka.common.security.scram.ScramLoginModule required username=guest password=\"%s\";"
                        .formatted(PASSWORD);
        return nodes.clients().with("sasl.jaas.config", jaas).admin();
    }

    private static void delete(Admin admin, String user, ScramMechanism mechanism)
            throws Exception {
        admin.alterUserScramCredentials(List.of(new UserScramCredentialDeletion(user, mechanism)))
                .all()
                .get();
    }

    private static void assertRejected(ThrowingCallable deletion) {
        assertThatThrownBy(deletion)
                .hasCauseInstanceOf(PolicyViolationException.class)
                .hasMessageContaining("moldau users add NAME");
    }

    @Test
    void theConsoleAndTheCommandRejectTheDeletionOfTheOnlyAdministrator() throws Exception {
        try (var nodes = start(Map.of("sasl.enabled.mechanisms", "SCRAM-SHA-256,SCRAM-SHA-512"))) {
            var api = nodes.api(1).withPassword("root", PASSWORD);
            api.call(ApiRoutes.SET_PASSWORD, new SetPasswordRequest("root", PASSWORD));

            var response = api.send(ApiRoutes.DELETE_USER, new UserRequest("root"));
            var result = run(nodes, "users remove root guest");

            assertThat(response.code()).isEqualTo("POLICY_VIOLATION");
            assertThat(result.text()).contains("Removed guest.", "no administrator would be left");
            assertThat(nodes.node(1).image().user("root").credentials()).hasSize(2);
        }
    }

    @Test
    void applyCanChangeItsOwnPasswordAndKeepsAnUnchangedCredential() throws Exception {
        Files.writeString(directory.resolve("password"), PASSWORD);
        Files.writeString(directory.resolve("changed"), "another");
        var json =
                "{'users': [{'name': 'root', 'passwordFile': '%s'}, {'name': 'shop', 'passwordFile': 'password'}]}"
                        .replace('\'', '"');
        var file = directory.resolve("resources.json");
        try (var nodes = start(Map.of())) {
            Files.writeString(file, json.replace("%s", "password"));
            run(nodes, "apply " + file).assertSuccess();
            var before = nodes.node(1).image();

            Files.writeString(file, json.replace("%s", "changed"));
            run(nodes, "apply " + file).assertSuccess();

            assertThat(nodes.node(1).image().user("root")).isNotEqualTo(before.user("root"));
            assertThat(nodes.node(1).image().user("shop")).isEqualTo(before.user("shop"));
        }
    }

    private CommandResult run(InProcessNodes nodes, String line) throws IOException {
        return TestNodes.run(nodes, directory, line);
    }

    @Test
    void onlyALoginThatAListenerAcceptsCounts() throws Exception {
        try (var nodes = start(Map.of("super.users", "User:absent;User:CN=node;User:ANONYMOUS"));
                var root = nodes.clients().admin()) {
            var disabled = new ScramCredentialInfo(SCRAM_SHA_256, 4096);
            root.alterUserScramCredentials(
                            List.of(new UserScramCredentialUpsertion("root", disabled, PASSWORD)))
                    .all()
                    .get();

            assertRejected(() -> delete(root, "root", SCRAM_SHA_512));
            delete(root, "root", SCRAM_SHA_256);
            assertRejected(() -> delete(root, "root", SCRAM_SHA_512));
            delete(root, "guest", SCRAM_SHA_512);
        }
    }

    @Test
    void anAdministratorByAclKeepsItsLoginAndItsAcl() throws Exception {
        try (var nodes = start(Map.of());
                var root = nodes.clients().admin();
                var guest = guest(nodes)) {
            root.createAcls(List.of(GUEST_ADMINISTERS)).all().get();

            delete(root, "root", SCRAM_SHA_512);

            assertRejected(() -> delete(guest, "guest", SCRAM_SHA_512));
            assertRejected(
                    () -> guest.deleteAcls(List.of(GUEST_ADMINISTERS.toFilter())).all().get());
        }
    }

    @Test
    void aDenyAclCannotLockOutTheLastAdministrator() throws Exception {
        try (var nodes = start(Map.of());
                var root = nodes.clients().admin();
                var guest = guest(nodes)) {
            root.createAcls(List.of(GUEST_ADMINISTERS)).all().get();
            delete(root, "root", SCRAM_SHA_512);

            for (var principal : List.of("User:guest", "User:*")) {
                assertThatThrownBy(() -> deny(guest, principal))
                        .hasCauseInstanceOf(PolicyViolationException.class)
                        .hasMessageContaining("no administrator would be left");
            }
            deny(guest, "User:other");
        }
    }

    private static void deny(Admin admin, String principal) throws Exception {
        var entry =
                new AccessControlEntry(principal, "*", AclOperation.ALTER, AclPermissionType.DENY);
        admin.createAcls(List.of(new AclBinding(GUEST_ADMINISTERS.pattern(), entry))).all().get();
    }

    @Test
    void oneOfTwoConcurrentDeletionsIsRejected() throws Exception {
        try (var nodes = start(Map.of("super.users", "User:guest"));
                var root = nodes.clients().admin();
                var guest = guest(nodes)) {
            var results =
                    root.alterUserScramCredentials(
                                    List.of(
                                            new UserScramCredentialDeletion("root", SCRAM_SHA_512),
                                            new UserScramCredentialDeletion(
                                                    "guest", SCRAM_SHA_512)))
                            .values();

            results.get("root").get();
            assertRejected(() -> results.get("guest").get());
            assertThat(guest.describeUserScramCredentials().users().get()).containsExactly("guest");
        }
    }

    @Test
    void aSuperUserWithAnotherLoginCounts() throws Exception {
        var module = "org.apache.kafka.common.security.plain.PlainLoginModule required ";
        var settings =
                Map.of(
                        "sasl.enabled.mechanisms", "SCRAM-SHA-512,PLAIN",
                        "listener.name.sasl_plaintext.plain.sasl.jaas.config",
                                module + "user_ops=secret;",
                        "super.users", "User:ops");
        try (var nodes = start(settings);
                var root = nodes.clients().admin();
                var ops =
                        nodes.clients()
                                .with("sasl.mechanism", "PLAIN")
                                .with("sasl.jaas.config", module + "username=ops password=secret;")
                                .admin()) {
            delete(root, "root", SCRAM_SHA_512);

            assertThat(TestClients.get(ops.describeUserScramCredentials().users()))
                    .containsExactly("guest");
        }
    }
}

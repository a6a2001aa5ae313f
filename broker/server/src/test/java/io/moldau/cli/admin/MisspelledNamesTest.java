package io.moldau.cli.admin;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.moldau.broker.admin.model.AccessModel.AclEntry;
import io.moldau.broker.admin.model.AccessModel.AlterQuotaRequest;
import io.moldau.broker.admin.model.AccessModel.SetPasswordRequest;
import io.moldau.broker.admin.model.AccessModel.UserRequest;
import io.moldau.broker.admin.resource.ApiTestClient;
import io.moldau.broker.admin.route.ApiRoute;
import io.moldau.broker.admin.route.ApiRoutes;
import io.moldau.broker.app.BrokerNode;
import io.moldau.broker.app.InProcessNodes;
import io.moldau.broker.app.TestNodes;
import io.moldau.cli.Main;
import io.moldau.cli.TestCommands;
import io.moldau.cli.common.CliSession;
import io.moldau.cli.node.InitialUserOptions;
import io.moldau.env.Clock;
import io.moldau.testing.TestClients;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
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
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

/// Names that look like those of a client, in the commands and in the API of the console.
class MisspelledNamesTest {
    private static final String RATE = "producer_byte_rate";

    @TempDir static Path directory;
    private static InProcessNodes node;
    private static ApiTestClient api;
    private static String password;

    @BeforeAll
    static void start() throws IOException {
        password = Files.writeString(directory.resolve("password"), "a secret\n").toString();
        var settings = new HashMap<>(TestNodes.SECURED);
        settings.put("listeners", "PLAINTEXT://127.0.0.1:0,SASL_PLAINTEXT://127.0.0.1:0");
        settings.put("super.users", "User:ANONYMOUS");
        node = TestNodes.withApi(directory, 1, settings);
        api = node.api(1).withPassword("root", TestNodes.PASSWORD);
    }

    @AfterAll
    static void stop() {
        node.close();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '"',
            value = {
                "\"reader \"|Write 'reader'",
                "\"\u00a0reader\u200b\"|Write 'reader'",
                "\" \"|is blank",
                "User:bob|Write 'bob'",
                "user: bob|Write 'bob'",
                "zoë|only ASCII"
            })
    void aUserIsRejected(String name, String advice) {
        assertThat(run("users", "add", name, "--password-file", password)).contains(advice);
        assertRejected(ApiRoutes.SET_PASSWORD, new SetPasswordRequest(name, "secret"), advice);
        assertThatThrownBy(() -> startWith("--admin-user", name, "--admin-password-file", password))
                .hasMessageContaining(advice);
        assertThatThrownBy(() ->
                        startWith("--add-scram", "SCRAM-SHA-256=[name=" + name + ",password=p]"))
                .hasMessageContaining(advice);
        assertThat(run("users", "list", "--format", "json")).doesNotContain('"' + name + '"');
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '"',
            value = {
                "user:ops|*|g|Write 'User:ops'",
                "User: ops|*|g|Write 'User:ops'",
                "\" USER :ops \"|*|g|Write 'User:ops'",
                "User:User:ops|*|g|Write 'User:ops'",
                "Group: ops|*|g|Write 'Group:ops'",
                "User:|*|g|is blank",
                "User:ops|\"127.0.0.1 \"|g|Write '127.0.0.1'",
                "User:ops|*|\"g \"|Write 'g'"
            })
    void anAclIsRejected(String principal, String host, String group, String advice) {
        assertThat(acls("allow", principal, host, group)).contains(advice);
        assertThat(acls("deny", principal, host, group)).contains(advice);
        assertRejected(ApiRoutes.CREATE_ACL, denial(principal, host, group), advice);
        assertThat(run("acls", "list")).doesNotContain("ops");
    }

    @ParameterizedTest
    @ValueSource(strings = {"Group:sales", "User:CN=Zoë Li,O=A B", "User:system:job", "User:*"})
    void otherPrincipalsAreAccepted(String principal) {
        assertThat(acls("deny", principal, "*", "a group")).startsWith("Denied");
        assertThat(run("cluster", "check")).containsPattern("ok +acls ");
        assertThat(acls("remove", principal, "*", "a group")).startsWith("Removed");
    }

    @Test
    void applyRejectsAFileBeforeItsFirstChange() throws IOException {
        var file =
                Files.writeString(
                        directory.resolve("resources.json"),
                        """
                        {"topics": [{"name": "first"}], "users": [{"name": "ops",
                          "acls": [{"topic": "t", "host": " ::1", "operations": ["Read"]}]}]}
                        """);

        assertThat(run("apply", file.toString())).contains("Write '::1'");
        assertThat(run("topics", "list")).doesNotContain("first");
    }

    @Test
    void aQuotaIsRejectedButCanBeRemoved() {
        var set = new AlterQuotaRequest("User:q", null, null, Map.of(RATE, 1e6), List.of());
        assertRejected(ApiRoutes.ALTER_QUOTA, set, "Write 'q'");

        assertThat(alterWithKafkaTool("User:q", RATE + "=1000")).startsWith("Completed");
        api.call(
                ApiRoutes.ALTER_QUOTA,
                new AlterQuotaRequest("User:q", null, null, Map.of(), List.of(RATE)));
        assertThat(api.call(ApiRoutes.QUOTAS, ApiTestClient.FIRST_PAGE).items()).isEmpty();
    }

    @Test
    void aNodeStartsWithAMisspelledAdministratorThatExists() throws Exception {
        try (var first = startIn("existing", "--add-scram", "SCRAM-SHA-256=[name=ana,password=p]");
                var admin =
                        TestClients.of("127.0.0.1:" + first.listeners().getFirst().port())
                                .admin()) {
            var credential = new ScramCredentialInfo(ScramMechanism.SCRAM_SHA_256, 4096);
            var user = new UserScramCredentialUpsertion("User:root", credential, "p");
            admin.alterUserScramCredentials(List.of(user)).all().get();
        }

        try (var second =
                startIn(
                        "existing",
                        "--admin-user",
                        "User:root",
                        "--admin-password-file",
                        password)) {
            assertThat(second.image().user("User:root").admin()).isTrue();
        }
    }

    @Test
    void aUserFromKafkasApiCanBeChangedAndRemoved() {
        for (var name : List.of("old ", "User:old")) {
            assertThat(alterWithKafkaTool(name, "SCRAM-SHA-256=[password=p]"))
                    .startsWith("Completed");
            api.call(ApiRoutes.SET_PASSWORD, new SetPasswordRequest(name, "secret"));
        }

        assertThat(run("users", "remove", "old ")).startsWith("Removed");
        api.call(ApiRoutes.DELETE_USER, new UserRequest("User:old"));
        assertThat(run("users", "list")).doesNotContain("old");
    }

    @Test
    void aDenialFromKafkasApiIsReportedAndCanBeRemoved() throws Exception {
        try (var admin = node.clients().admin()) {
            admin.createAcls(List.of(binding("user:old"), binding("User: old"))).all().get();
        }

        assertThat(run("acls", "list")).contains("user:old", "Write 'User:old'");
        assertThat(run("cluster", "check"))
                .containsPattern("failed +acls .*'user:old'")
                .containsPattern("failed +acls .*'User: old'");
        assertThat(acls("remove", "user:old", "*", "g")).startsWith("Removed");
        api.call(ApiRoutes.DELETE_ACL, denial("User: old", "*", "g"));
        assertThat(run("cluster", "check")).containsPattern("ok +acls ");
    }

    private static AclBinding binding(String principal) {
        return new AclBinding(
                new ResourcePattern(ResourceType.GROUP, "g", PatternType.LITERAL),
                new AccessControlEntry(principal, "*", AclOperation.READ, AclPermissionType.DENY));
    }

    private static AclEntry denial(String principal, String host, String group) {
        return new AclEntry(
                principal,
                host,
                AclOperation.READ,
                AclPermissionType.DENY,
                ResourceType.GROUP,
                group,
                PatternType.LITERAL);
    }

    private static <Q> void assertRejected(ApiRoute<Q, ?> route, Q request, String advice) {
        var response = api.send(route, request);
        assertThat(response.status()).as(response.body()).isEqualTo(400);
        assertThat(response.body()).contains(advice);
    }

    private static void startWith(String... arguments) {
        startIn("rejected", arguments).close();
    }

    private static BrokerNode startIn(String name, String... arguments) {
        var options = new InitialUserOptions();
        new CommandLine(options).parseArgs(arguments);
        return InProcessNodes.startNode(
                Map.of("log.dir", directory.resolve(name).toString()),
                options.users(Map.of()),
                Clock.system(),
                InProcessNodes.OPTIONS);
    }

    private static String alterWithKafkaTool(String user, String setting) {
        return run(
                "kafka-configs",
                "--alter",
                "--entity-type",
                "users",
                "--entity-name",
                user,
                "--add-config",
                setting);
    }

    private static String acls(String command, String principal, String host, String group) {
        return run(
                "acls",
                command,
                "--operation=Read",
                "--principal=" + principal,
                "--host=" + host,
                "--group=" + group);
    }

    private static String run(String... arguments) {
        var out = new ByteArrayOutputStream();
        var stream = TestCommands.printingTo(out);
        Main.run(
                new CliSession(InputStream.nullInputStream(), stream, stream, false),
                Stream.concat(
                                Stream.of(arguments),
                                Stream.of("--bootstrap-server", node.bootstrap()))
                        .toArray(String[]::new));
        return out.toString(UTF_8);
    }
}

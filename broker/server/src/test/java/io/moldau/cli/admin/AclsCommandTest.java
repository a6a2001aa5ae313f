package io.moldau.cli.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.app.BrokerNode;
import io.moldau.broker.app.InProcessNodes;
import io.moldau.cli.Main;
import io.moldau.cli.common.CliSession;
import io.moldau.cli.node.InitialUserOptions;
import io.moldau.env.FreePorts;
import io.moldau.metadata.UserImage;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.Endpoint;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.server.authorizer.AclCreateResult;
import org.apache.kafka.server.authorizer.AclDeleteResult;
import org.apache.kafka.server.authorizer.Action;
import org.apache.kafka.server.authorizer.AuthorizableRequestContext;
import org.apache.kafka.server.authorizer.AuthorizationResult;
import org.apache.kafka.server.authorizer.AuthorizerServerInfo;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/// `moldau acls` against a node that allows anonymous clients to access resources without ACLs,
/// including the cluster.
class AclsCommandTest {
    @TempDir static Path directory;
    private static BrokerNode node;

    @BeforeAll
    static void start() throws IOException {
        var settings =
                Map.of(
                        "listeners",
                        "PLAINTEXT://127.0.0.1:0",
                        "admin.listen",
                        "127.0.0.1:" + FreePorts.next(),
                        "log.dir",
                        directory.resolve("data").toString(),
                        "authorizer.class.name",
                        "kafka.security.authorizer.AclAuthorizer",
                        "allow.everyone.if.no.acl.found",
                        "true");
        node = InProcessNodes.startNode(settings, adminUsers());
    }

    private static List<UserImage> adminUsers() throws IOException {
        var password = Files.writeString(directory.resolve("password"), "a secret\n");
        var options = new InitialUserOptions();
        new CommandLine(options)
                .parseArgs("--admin-user", "root", "--admin-password-file", password.toString());
        return options.users(Map.of());
    }

    @AfterAll
    static void stop() {
        node.close();
    }

    private static String run(String line) {
        return run(node, line);
    }

    private static String run(BrokerNode target, String line) {
        var out = new ByteArrayOutputStream();
        var stream = new PrintStream(out, true, StandardCharsets.UTF_8);
        var session = new CliSession(InputStream.nullInputStream(), stream, stream, false);
        var broker = " -b 127.0.0.1:" + target.listeners().getFirst().port();
        Main.run(session, (line + broker).split(" ", -1));
        return out.toString(StandardCharsets.UTF_8);
    }

    @Test
    void explainsWhichAclDecidesOrIsMissing() {
        assertThat(run("acls allow --principal edu --operation Read --topic shop- --prefixed"))
                .isEqualTo("Allowed User:edu to Read topics with the prefix shop-.\n");

        assertThat(run("acls explain --principal edu --operation Read --topic shop-orders"))
                .isEqualTo(
                        "User:edu may Read topic shop-orders: an ACL allows Read to User:edu on"
                                + " topics with the prefix shop-.\n");
        var missing = run("acls explain --principal edu --operation Write --topic shop-orders");
        assertThat(missing)
                .startsWith("User:edu may not Write topic shop-orders")
                .endsWith(
                        "  moldau acls allow --principal User:edu --operation Write --topic"
                                + " shop-orders\n");
        assertThat(run("acls explain --principal root --operation Write --topic shop-orders"))
                .contains("User:root may Write topic shop-orders: the principal is an admin user");

        // The suggested command grants the permission.
        run(missing.lines().toList().getLast().strip().substring("moldau ".length()));
        assertThat(run("acls explain --principal edu --operation Write --topic shop-orders"))
                .startsWith("User:edu may Write");
    }

    @Test
    void tokensOfAnotherUserCanBeAllowed() {
        var acl = " --principal spark --operation CreateTokens --user-principal ";

        assertThat(run("acls allow" + acl + "edu"))
                .isEqualTo("Allowed User:spark to CreateTokens user User:edu.\n");
        assertThat(run("acls explain" + acl + "User:edu"))
                .startsWith("User:spark may CreateTokens user User:edu: an ACL allows");
    }

    @Test
    void aDenyForACidrRangeIsEnforcedAndExplained() {
        var acl = " --principal User:ANONYMOUS --operation Delete --topic ledger";
        run("topics create ledger");
        run("acls allow --principal User:* --operation All --topic ledger");
        run("acls deny" + acl + " --host 127.0.0.0/8");

        run("topics delete ledger");

        assertThat(run("topics list")).contains("ledger");
        assertThat(run("acls explain" + acl + " --host ::ffff:127.0.0.9"))
                .startsWith("User:ANONYMOUS may not Delete topic ledger")
                .contains("--host 127.0.0.0/8");
        assertThat(run("acls explain" + acl + " --host 10.0.0.1"))
                .startsWith("User:ANONYMOUS may Delete");
        assertThat(run("acls explain" + acl))
                .contains("Further ACLs apply to clients from 127.0.0.0/8");
        assertThat(run("acls deny" + acl + " --host localhost")).contains("matches no client");
    }

    @Test
    void explainDoesNotPredictTheDecisionsOfAPlugin(@TempDir Path data) {
        var settings =
                Map.of(
                        "listeners", "PLAINTEXT://127.0.0.1:0",
                        "log.dir", data.toString(),
                        "authorizer.class.name", AllowAll.class.getName());
        try (var other = InProcessNodes.startNode(settings)) {
            assertThat(run(other, "acls explain --principal edu --operation Read --topic t"))
                    .contains("uses the authorizer plug-in " + AllowAll.class.getName())
                    .doesNotContain("may not");
        }
    }

    /// Allows everything, and has no ACLs.
    public static final class AllowAll implements org.apache.kafka.server.authorizer.Authorizer {
        @Override
        public void configure(Map<String, ?> configs) {}

        @Override
        public Map<Endpoint, CompletableFuture<Void>> start(AuthorizerServerInfo server) {
            return Map.of();
        }

        @Override
        public List<AuthorizationResult> authorize(
                AuthorizableRequestContext client, List<Action> actions) {
            return Collections.nCopies(actions.size(), AuthorizationResult.ALLOWED);
        }

        @Override
        public List<CompletableFuture<AclCreateResult>> createAcls(
                AuthorizableRequestContext client, List<AclBinding> acls) {
            var rejected = new AclCreateResult(new InvalidRequestException("No ACLs."));
            return Collections.nCopies(acls.size(), CompletableFuture.completedFuture(rejected));
        }

        @Override
        public List<CompletableFuture<AclDeleteResult>> deleteAcls(
                AuthorizableRequestContext client, List<AclBindingFilter> filters) {
            var nothing = new AclDeleteResult(List.of());
            return Collections.nCopies(filters.size(), CompletableFuture.completedFuture(nothing));
        }

        @Override
        public List<AclBinding> acls(AclBindingFilter filter) {
            return List.of();
        }

        @Override
        public void close() {}
    }

    @Test
    void listsDeniedRequests() {
        run("topics create diary");
        run("acls deny --principal User:ANONYMOUS --operation Delete --topic diary");

        run("topics delete diary");

        assertThat(run("acls denials"))
                .containsPattern("User:ANONYMOUS +127.0.0.1 .*DeleteTopics +Delete +Topic +diary");
    }
}

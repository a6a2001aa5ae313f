package io.moldau.cli.link;

import static io.moldau.cli.link.LinkNode.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// What a link does by default about the writers of its source and the readers of its copies. The
/// link's user is no super user.
@Timeout(120)
class LinkProtectionTest {
    private static final String LOGIN =
            "org.apache.kafka.common.security.plain.PlainLoginModule required ";
    private static final String AUTHORIZER =
            "authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer";
    private static final String ADMINISTRATOR = "super.users=User:ANONYMOUS";
    private static final String EVERYONE = "allow.everyone.if.no.acl.found=true";
    private static final String PROMOTE = "link promote old --idle 0";

    @TempDir Path directory;
    @AutoClose private LinkNode source;
    @AutoClose private LinkNode target;

    private void startSource(String... settings) throws Exception {
        var all = new ArrayList<>(List.of(settings));
        all.add("listeners=PLAINTEXT://127.0.0.1:0,SASL_PLAINTEXT://127.0.0.1:0");
        all.add("sasl.enabled.mechanisms=PLAIN");
        all.add(
                "listener.name.sasl_plaintext.plain.sasl.jaas.config=%suser_link=\"secret\";"
                        .formatted(LOGIN));
        source = new LinkNode(directory.resolve("source"), all.toArray(String[]::new));
        source.createTopic("orders", Map.of());
        source.produce("orders", "a");
    }

    private void startTarget(String... settings) {
        target = new LinkNode(directory.resolve("target"), settings);
    }

    private void startSecuredSource() throws Exception {
        startSource(AUTHORIZER, ADMINISTRATOR);
        source.run("acls allow --principal link --operation All --topic *");
        source.run("acls allow --principal link --operation Describe --group *");
        source.run("acls allow --principal link --operation Describe --cluster");
        source.run("acls allow --principal link --operation DescribeConfigs --cluster");
    }

    private String create() throws Exception {
        var settings =
                List.of(
                        "security.protocol=SASL_PLAINTEXT",
                        "sasl.mechanism=PLAIN",
                        "sasl.jaas.config=" + LOGIN + "username=\"link\" password=\"secret\";");
        return "link create old --from %s --source-config %s"
                .formatted(source.address(1), Files.write(directory.resolve("login"), settings));
    }

    private void produceWithLogin() throws Exception {
        var login =
                Map.of(
                        "bootstrap.servers",
                        source.address(1),
                        "security.protocol",
                        "SASL_PLAINTEXT",
                        "sasl.mechanism",
                        "PLAIN",
                        "sasl.jaas.config",
                        LOGIN + "username=\"link\" password=\"secret\";");
        try (var producer = source.producer(login)) {
            LinkNode.send(producer, "orders", "late");
        }
    }

    private Set<String> copies() throws Exception {
        return target.admin().listTopics().names().get();
    }

    @Test
    void promotionFencesTheSourceOnceTheLinkMay() throws Exception {
        startSecuredSource();
        startTarget(AUTHORIZER, ADMINISTRATOR);
        target.run(create());
        target.run("link status old --wait");

        assertThat(target.failure(PROMOTE)).contains("Alter", "--leave-source-open");
        assertThat(target.run("link status old")).doesNotContain("may still deny");
        source.run("acls allow --principal link --operation Alter --cluster");
        assertThat(target.run(PROMOTE)).contains("super users");

        assertThatThrownBy(this::produceWithLogin)
                .hasCauseInstanceOf(TopicAuthorizationException.class);
    }

    @Test
    void aSourceWithoutAnAuthorizerStaysOpenOnlyIfTheUserSaysSo() throws Exception {
        startSource();
        startTarget();
        target.linkFrom(source);

        assertThat(target.failure(PROMOTE)).contains("no authorizer", "--leave-source-open");

        assertThatThrownBy(() -> target.produce("orders", "b")).hasMessageContaining("read-only");
        assertThat(target.run(PROMOTE + " --leave-source-open")).contains("still accepts writes");
    }

    @Test
    void aLostSourceNeedsOnlyForce() throws Exception {
        startSource();
        startTarget();
        target.linkFrom(source);
        source.close();
        source = null;

        assertThat(target.failure(PROMOTE)).contains("--force");

        assertThat(target.run("link promote old --force")).contains("is not fenced");
    }

    @Test
    void aFenceThatLocksTheLinkOutIsRemovedAtOnce() throws Exception {
        startSource(AUTHORIZER, ADMINISTRATOR, EVERYONE);
        startTarget(AUTHORIZER, ADMINISTRATOR, EVERYONE);
        target.run(create() + " --allow-weaker-protection");
        target.run("link status old --wait");

        var output = target.failure(PROMOTE + " --timeout 600");

        assertThat(output).contains("allow.everyone.if.no.acl.found", "--leave-source-open");
        produceWithLogin();
    }

    @Test
    void aSourceWithAclsIsNotCopiedToAClusterWithoutAnAuthorizer() throws Exception {
        startSecuredSource();
        startTarget();

        for (var options : List.of("", " --dry-run", " --skip acls")) {
            assertThat(target.failure(create() + options))
                    .contains("no authorizer", "--allow-weaker-protection");
        }

        target.run(create() + " --allow-weaker-protection");
        target.awaitRecords("orders", "0=a");
        assertThat(target.run(PROMOTE + " --leave-source-open")).contains("still accepts writes");
    }

    @Test
    void anAclThatBothClustersHadStaysButNoLongerOpensTheCopies() throws Exception {
        startSecuredSource();
        startTarget(AUTHORIZER, ADMINISTRATOR);
        target.createTopic("own", Map.of());
        var shared =
                List.of(
                        "--principal ana --operation Read --topic orders",
                        "--principal eve --operation Read --topic o --prefixed",
                        "--principal * --operation Read --topic news");
        assertThat(target.run(create())).contains("--standby");
        for (var node : List.of(target, source)) {
            shared.forEach(acl -> node.run("acls allow " + acl));
        }
        target.run("acls deny --principal ANONYMOUS --operation Read --topic news");
        source.createTopic("news", Map.of());
        eventually().until(() -> copies().contains("news"));
        var own = target.image().acls().sorted();

        shared.forEach(acl -> source.run("acls remove " + acl));
        source.createTopic("offers", Map.of());

        eventually().until(() -> copies().contains("offers"));
        assertThat(target.image().acls().sorted()).containsAll(own);
        assertThat(denials())
                .containsExactlyInAnyOrder("User:ana orders", "User:eve orders", "User:eve offers");
        // A Deny ACL for all users would also stop those whom the source allows.
        target.awaitStatus("The source has revoked", "User:eve", "User:* could still read");
        shared.forEach(acl -> target.run("acls remove " + acl));
        eventually().until(() -> denials().isEmpty());
    }

    private List<String> denials() {
        return target.image().acls().sorted().stream()
                .filter(acl -> acl.entry().permissionType() == AclPermissionType.DENY)
                .filter(acl -> !acl.entry().principal().equals("User:ANONYMOUS"))
                .map(acl -> acl.entry().principal() + " " + acl.pattern().name())
                .toList();
    }

    @Test
    void aSourceWithALoginIsNotCopiedToAClusterWithoutOne() throws Exception {
        startSource();
        startTarget();

        assertThat(target.failure(create())).contains("without a login");
    }

    @Test
    void aTopicIsNotCopiedToWhereMoreUsersMayReadIt() throws Exception {
        startSecuredSource();
        startTarget(AUTHORIZER, ADMINISTRATOR);
        target.run("acls allow --principal eve --operation Read --topic ord --prefixed");

        assertThat(target.failure(create())).contains("User:eve could read orders");

        source.run("acls deny --principal eve --operation Read --topic orders");
        target.run(create());
    }

    @Test
    void aLaterTopicWaitsWhileMoreUsersCouldReadItsCopy() throws Exception {
        startSecuredSource();
        startTarget(AUTHORIZER, ADMINISTRATOR);
        var wider = "--principal eve --operation Read --topic sal --prefixed";
        target.run("acls allow " + wider);
        target.run(create());
        source.run("acls allow --principal * --operation Read --topic news");

        source.createTopic("news", Map.of());
        source.createTopic("salaries", Map.of());
        source.createTopic("stock", Map.of());

        eventually().until(() -> copies().contains("stock"));
        assertThat(copies()).doesNotContain("news", "salaries");
        target.awaitStatus("without a login could read news", "User:eve could read salaries");
        target.run("acls remove " + wider);
        eventually().until(() -> copies().contains("salaries"));
    }

    /// The topic would be open to everyone while it has no ACL.
    @Test
    void aTopicKeepsAnAclWhileItsOnlyOneIsReplaced() throws Exception {
        startSource(AUTHORIZER, ADMINISTRATOR, EVERYONE);
        startTarget(AUTHORIZER, ADMINISTRATOR, EVERYONE);
        source.run("acls allow --principal ana --operation Read --topic orders");
        target.linkFrom(source);
        target.run("link pause old");
        source.run("acls allow --principal edu --operation Read --topic orders");
        source.run("acls remove --principal ana --operation Read --topic orders");

        var replaced =
                CompletableFuture.runAsync(
                        () -> {
                            target.run("link resume old");
                            eventually().until(() -> target.run("acls list").contains("User:edu"));
                        },
                        Thread::startVirtualThread);

        while (!replaced.isDone()) {
            assertThat(target.hasAcls()).isTrue();
        }
        replaced.join();
    }

    @Test
    void aNewTopicWaitsForItsAcls() throws Exception {
        startSecuredSource();
        startTarget(AUTHORIZER, ADMINISTRATOR);
        target.run(create());
        target.run("link status old --wait");
        source.run("acls deny --principal link --operation Describe --cluster");
        source.run("acls deny --principal eve --operation Read --topic salaries");

        source.createTopic("salaries", Map.of());

        eventually()
                .until(() ->
                        copies().contains("salaries")
                                || target.run("link status old").contains("Not copied: salaries"));
        assertThat(copies()).doesNotContain("salaries");
        source.run("acls remove --principal link --operation Describe --cluster");
        source.run("acls allow --principal link --operation Describe --cluster");
        eventually().until(() -> copies().contains("salaries"));
        assertThat(target.run("acls list")).contains("User:eve");
    }
}

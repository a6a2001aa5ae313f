package io.moldau.cli.link;

import static io.moldau.cli.link.LinkNode.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.moldau.env.TestCertificateAuthority;
import io.moldau.testing.Tier;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Links two nodes with authorizers, through mutual TLS and SASL.
@Tag(Tier.FULL)
@Timeout(120)
class LinkSecurityTest {
    private static final String PASSWORD = "hunter2-secret";
    private static final String LOGIN =
            "org.apache.kafka.common.security.plain.PlainLoginModule required ";
    private static final String AUTHORIZER =
            "authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer";

    @TempDir Path directory;
    private TestCertificateAuthority authority;
    private Path keyStore;
    private LinkNode source;
    private LinkNode target;

    @BeforeEach
    void startNodes() throws Exception {
        authority = new TestCertificateAuthority(directory.resolve("certificates"));
        keyStore = authority.jks("link");
        var users = LOGIN + "user_link=\"%s\" user_guest=\"guest\";".formatted(PASSWORD);
        source =
                new LinkNode(
                        directory.resolve("source"),
                        "listeners=PLAINTEXT://127.0.0.1:0,SASL_SSL://127.0.0.1:0",
                        "sasl.enabled.mechanisms=PLAIN",
                        "listener.name.sasl_ssl.plain.sasl.jaas.config=" + users,
                        "listener.name.sasl_ssl.ssl.client.auth=required",
                        "ssl.keystore.type=PEM",
                        "ssl.keystore.location=" + authority.pem("node"),
                        "ssl.truststore.type=PEM",
                        "ssl.truststore.location=" + authority.trusted(),
                        AUTHORIZER,
                        "super.users=User:ANONYMOUS;User:link");
        target =
                new LinkNode(
                        directory.resolve("target"),
                        "listeners=PLAINTEXT://127.0.0.1:0,SASL_PLAINTEXT://127.0.0.1:0",
                        "sasl.enabled.mechanisms=PLAIN",
                        "listener.name.sasl_plaintext.plain.sasl.jaas.config=" + users,
                        AUTHORIZER,
                        "super.users=User:ANONYMOUS");
        source.createTopic("orders", Map.of());
        source.produce("orders", "a");
    }

    @AfterEach
    void stopNodes() {
        target.close();
        source.close();
    }

    /// Saves the file as Windows does.
    private String create(String credentials) throws Exception {
        var lines =
                List.of(
                        "\ufeffsecurity.protocol=SASL_SSL ",
                        "sasl.mechanism=PLAIN",
                        "sasl.jaas.config=" + LOGIN + credentials,
                        "ssl.truststore.type=PEM",
                        "ssl.truststore.location=" + authority.trusted(),
                        "ssl.keystore.location=" + keyStore,
                        "ssl.keystore.password=" + TestCertificateAuthority.PASSWORD);
        var file =
                Files.writeString(
                        directory.resolve("source.properties"),
                        String.join("\r\n", lines),
                        StandardCharsets.UTF_16LE);
        return "link create old --from %s --source-config %s".formatted(source.address(1), file);
    }

    private String createAsLink() throws Exception {
        return create("username=\"link\" password=\"%s\";".formatted(PASSWORD));
    }

    private static AclBinding allow(
            String user, AclOperation operation, ResourceType type, String name) {
        return new AclBinding(
                new ResourcePattern(type, name, PatternType.LITERAL),
                new AccessControlEntry("User:" + user, "*", operation, AclPermissionType.ALLOW));
    }

    private static Collection<AclBinding> aclsOf(LinkNode node) throws Exception {
        return node.admin().describeAcls(AclBindingFilter.ANY).values().get();
    }

    @Test
    void copiesAclsAndDeletesOnlyItsOwn() throws Exception {
        // given
        var copied = allow("ann", AclOperation.READ, ResourceType.TOPIC, "orders");
        var local = allow("bob", AclOperation.READ, ResourceType.GROUP, "billing");
        source.admin().createAcls(List.of(copied)).all().get();
        target.admin().createAcls(List.of(local)).all().get();
        var output = target.run(createAsLink());
        Files.delete(keyStore); // The nodes need none of the files.
        target.awaitRecords("orders", "0=a");
        eventually()
                .untilAsserted(
                        () -> assertThat(aclsOf(target)).containsExactlyInAnyOrder(copied, local));

        // when
        source.admin().deleteAcls(List.of(copied.toFilter())).all().get();

        // then
        eventually().untilAsserted(() -> assertThat(aclsOf(target)).containsExactly(local));
        assertThat(output + target.run("link status old --format json") + target.run("link list"))
                .doesNotContain(PASSWORD, "PRIVATE KEY");
    }

    @Test
    void aClusterPermissionThatWasRevokedAfterAPartialPromotionStopsTheNext() throws Exception {
        // given
        var read = allow("ops", AclOperation.READ, ResourceType.TOPIC, "orders");
        var alter = allow("ops", AclOperation.ALTER, ResourceType.CLUSTER, "kafka-cluster");
        source.admin().createAcls(List.of(read, alter)).all().get();
        source.createTopic("payments", Map.of());
        target.run(createAsLink());
        target.run("link status old --wait");
        target.run("link promote old --topics orders --idle 0");
        source.admin().deleteAcls(List.of(alter.toFilter())).all().get();

        // when
        var output = target.failure("link promote old --idle 0");

        // then
        assertThat(output).contains("only this cluster has ALLOW ALTER for User:ops");
    }

    @Test
    void fenceStaysInTheSourceUntilTheLinkIsReversed() throws Exception {
        // given
        target.run(createAsLink());

        // when
        target.run("link promote old --idle 0");

        // then
        assertThat(aclsOf(source)).singleElement().asString().contains("orders", "WRITE", "DENY");
        assertThat(aclsOf(target)).isEmpty();
        target.run("link reverse old");
        eventually().untilAsserted(() -> assertThat(aclsOf(source)).isEmpty());
        assertThat(target.run("link delete old")).contains("orders ended without --finish");
    }

    @Test
    void theFenceOfARehearsalStopsTheNextPromotion() throws Exception {
        target.run(createAsLink());
        target.run("link promote old --fence-source --idle 0");
        assertThat(target.run("link delete old")).contains("--operation Write --topic orders");
        target.admin().deleteTopics(List.of("orders")).all().get();
        target.run(createAsLink());

        var output = target.failure("link promote old --idle 0");

        assertThat(output).contains("both clusters deny all writes to orders", "acls:fence:orders");
    }

    @Test
    void aCancelledPromotionNamesTheFenceThatItCannotRemove() throws Exception {
        target.run(createAsLink());
        var promotion =
                CompletableFuture.supplyAsync(
                        () -> target.failure("link promote old --fence-source --idle 50"),
                        Thread::startVirtualThread);
        target.awaitStatus("the writes to the source to stop");
        eventually().untilAsserted(() -> assertThat(aclsOf(source)).hasSize(1));
        source.close();

        target.run("link pause old");

        assertThat(promotion.get()).contains("may still deny writes");
        assertThat(target.run("link status old")).contains("may still deny writes to orders");
    }

    @Test
    void rollbackRemovesTheFence() throws Exception {
        try (var producer = source.producer(Map.of("transactional.id", "open"))) {
            // given
            producer.initTransactions();
            producer.beginTransaction();
            LinkNode.send(producer, "orders", "b");
            target.run(createAsLink());
            target.run("link status old --wait");

            // when
            target.failure("link promote old --fence-source --timeout 2");

            // then
            assertThat(aclsOf(source)).isEmpty();
            assertThat(aclsOf(target)).isEmpty();
            assertThatThrownBy(() -> target.produce("orders", "c"))
                    .hasMessageContaining("read-only");
            producer.abortTransaction();
        }
    }

    @Test
    void creationNamesTheCauseWithoutTheCredentials() throws Exception {
        source.admin()
                .createAcls(
                        List.of(
                                allow(
                                        "guest",
                                        AclOperation.DESCRIBE,
                                        ResourceType.TOPIC,
                                        "orders")))
                .all()
                .get();

        assertThat(target.failure(create("username=\"link\" password=\"wrong-word\";")))
                .contains("authentication with")
                .doesNotContain("wrong-word");
        assertThat(target.failure(create("username=link password=hunter2 tail9;")))
                .contains("sasl.jaas.config")
                .doesNotContain("hunter2", "tail9");
        assertThat(target.failure(create("username=\"guest\" password=\"guest\";")))
                .contains("Read and DescribeConfigs on these topics of the source: orders");
        assertThat(target.failure("link create old --from " + source.address(1)))
                .contains("--source-config");
    }

    @Test
    void storedCredentialsAreNotSentToANewAddress() throws Exception {
        target.run(createAsLink());
        var resume =
                "link resume old --from " + source.address(1).replace("127.0.0.1", "localhost");

        assertThat(target.failure(resume)).contains("not sent to a new address");
        assertThat(target.run("link resume old --from " + source.address(1))).contains("running");
    }

    @Test
    void changingALinkNeedsAlterOnTheCluster() throws Exception {
        // given
        target.run(createAsLink());
        var asGuest = asGuest();
        assertThat(target.failure("link list" + asGuest))
                .contains("operation Describe on the cluster");

        // when
        target.admin()
                .createAcls(
                        List.of(
                                allow(
                                        "guest",
                                        AclOperation.DESCRIBE,
                                        ResourceType.CLUSTER,
                                        "kafka-cluster")))
                .all()
                .get();

        // then
        assertThat(target.run("link list" + asGuest)).contains("old");
        assertThat(target.failure("link pause old" + asGuest))
                .contains("operation Alter on the cluster");
    }

    private String asGuest() throws Exception {
        var settings =
                List.of(
                        "security.protocol=SASL_PLAINTEXT",
                        "sasl.mechanism=PLAIN",
                        "sasl.jaas.config=" + LOGIN + "username=\"guest\" password=\"guest\";");
        return " --command-config %s -b %s"
                .formatted(Files.write(directory.resolve("guest"), settings), target.address(1));
    }

    private void allowGuest(AclOperation operation, ResourceType type, String name)
            throws Exception {
        target.admin().createAcls(List.of(allow("guest", operation, type, name))).all().get();
    }

    @Test
    void writingBackAndComparingNeedReadOnTheTopics() throws Exception {
        target.run(createAsLink());
        target.run("link status old --wait");
        target.run("link promote old --idle 0");
        allowGuest(AclOperation.ALTER, ResourceType.CLUSTER, "kafka-cluster");
        allowGuest(AclOperation.DESCRIBE, ResourceType.TOPIC, "orders");

        assertThat(target.failure("link reverse old" + asGuest())).contains("operation Read");
        assertThat(target.failure("link verify old" + asGuest())).contains("operation Read");
        target.run("link reverse old");
        var resume = "link resume old --from " + source.address(1) + asGuest();
        assertThat(target.failure(resume)).contains("operation Read");
        allowGuest(AclOperation.READ, ResourceType.TOPIC, "orders");
        target.run(resume);
    }

    @Test
    void deletingTheCopiesNeedsDeleteOnThem() throws Exception {
        target.run(createAsLink());
        target.run("link status old --wait");
        allowGuest(AclOperation.ALTER, ResourceType.CLUSTER, "kafka-cluster");
        var delete = "link delete old --delete-topics" + asGuest();

        assertThat(target.failure(delete)).contains("operation Delete");
        allowGuest(AclOperation.DELETE, ResourceType.TOPIC, "orders");
        assertThat(target.run(delete)).contains("Deleted here: orders");
    }

    @Test
    void failbackNeedsDeleteOnAllTopicsAndItsPlanDescribe() throws Exception {
        target.run(createAsLink());
        target.run("link status old --wait");
        allowGuest(AclOperation.ALTER, ResourceType.CLUSTER, "kafka-cluster");
        var failback = "link failback old" + asGuest();

        assertThat(target.failure(failback + " --dry-run")).contains("operation Describe");
        allowGuest(AclOperation.DESCRIBE, ResourceType.TOPIC, "orders");
        assertThat(target.failure(failback + " --dry-run")).contains("not part of a pair");
        assertThat(target.failure(failback)).contains("operation Delete");
    }
}

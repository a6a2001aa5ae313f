package io.moldau.cli.link;

import static io.moldau.cli.link.LinkNode.eventually;
import static io.moldau.cli.link.SecuredPair.LINK_PASSWORD;
import static io.moldau.cli.link.SecuredPair.setPassword;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.moldau.broker.link.client.SourceConfig;
import io.moldau.broker.link.peer.PeerClient;
import io.moldau.proto.link.HandoverRequest;
import io.moldau.proto.link.LinkRequest;
import io.moldau.proto.link.LostSchemas;
import io.moldau.proto.link.PairRole;
import io.moldau.proto.link.PeerRequest;
import io.moldau.proto.link.SchemasRequest;
import io.moldau.testing.Tier;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.SaslAuthenticationException;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// The users, ACLs and settings of a secured pair through its creation and its changes of roles.
@Tag(Tier.FULL)
@Timeout(180)
class PairAccessTest {
    private static final ConfigResource ORDERS =
            new ConfigResource(ConfigResource.Type.TOPIC, "orders");

    @TempDir Path directory;
    @AutoClose private SecuredPair pair;
    private LinkNode first;
    private LinkNode second;

    private void start(String... secondSettings) throws Exception {
        pair = new SecuredPair(directory, secondSettings);
        first = pair.first;
        second = pair.second;
        first.createTopic("orders", Map.of());
        first.produce("orders", "a");
    }

    private static void awaitStatus(LinkNode node, String expected) {
        eventually()
                .untilAsserted(
                        () -> assertThat(node.attempt("link status dr").text()).contains(expected));
    }

    @Test
    void passwordThatWasChangedOnThePromotedStandbyIsTheOnlyOneAfterTheReturn() throws Exception {
        start();
        setPassword(first, "ann", "old");
        pair.create();
        second.run("link promote dr --force");
        first.awaitRole(PairRole.FENCED);
        setPassword(second, "ann", "new");

        first.run("link failback dr");
        first.run("link status dr --wait");
        first.run("link switchover dr");

        for (var node : List.of(first, second)) {
            assertThat(pair.acceptsLogin(node, "ann", "new")).isTrue();
            assertThat(pair.acceptsLogin(node, "ann", "old")).isFalse();
        }
    }

    @Test
    void switchoversLeaveTheOriginalsSettingsAndCarryChangesBack() throws Exception {
        start("log.retention.ms=3600000");
        pair.create();
        var topicId = first.image().topic("orders").id();

        second.run("link switchover dr");
        setPassword(second, "ann", "new");
        first.run("link switchover dr");
        second.run("link switchover dr");

        assertThat(first.image().topic("orders").id()).isEqualTo(topicId);
        assertThat(first.image().configs(ORDERS)).isEmpty();
        assertThat(second.image().configs(ORDERS)).isEqualTo(Map.of("retention.ms", "604800000"));
        assertThat(pair.acceptsLogin(first, "ann", "new")).isTrue();
    }

    @Test
    void creationIsRefusedUntilTheStandbyLosesNothingAndGetsEverything() throws Exception {
        start();
        var create = pair.create(LINK_PASSWORD) + " --dry-run";
        setPassword(second, "root", "secret");
        second.run("acls allow --principal root --operation All --cluster");
        assertThat(second.failure(create))
                .contains("would lose", "user root", "ALLOW ALL for User:root");
        setPassword(first, "root", "other");
        first.run("acls allow --principal root --operation All --cluster");

        first.run("acls deny --principal link --operation All --topic orders");
        assertThat(second.failure(create)).contains("lacks Read or DescribeConfigs", "orders");
        first.run("acls remove --principal link --operation All --topic orders");

        SecuredPair.addLinkUser(second, "back");
        assertThat(
                        second.failure(
                                create
                                        + " --standby-config "
                                        + pair.loginFile("back", LINK_PASSWORD)))
                .contains("could not log in here as back");
        SecuredPair.addLinkUser(first, "back");

        assertThat(
                        second.failure(
                                create.replace(second.address(1), "standby.invalid:9092")
                                        + " --standby-config "
                                        + Files.writeString(directory.resolve("empty"), "")))
                .contains("only over TLS");
        assertThat(second.run(create)).contains("back, link, root");
        assertThat(Files.readString(pair.auditLog("first"))).doesNotContain("SendScramKeys");
    }

    @Test
    void weakerProtectionMustBeAllowedOnce() throws Exception {
        start("allow.everyone.if.no.acl.found=true");
        first.run("acls remove --principal link --operation Read --topic *");
        first.run("acls remove --principal link --operation DescribeConfigs --topic *");
        second.run("acls remove --principal link --operation Read --topic *");
        second.run("acls remove --principal link --operation DescribeConfigs --topic *");
        first.run("acls allow --principal link --operation All --topic orders");
        first.run("acls allow --principal link --operation Describe --topic __ --prefixed");
        assertThat(second.failure(pair.create(LINK_PASSWORD)))
                .contains("allow.everyone.if.no.acl.found", "--allow-weaker-protection");

        second.run(pair.create(LINK_PASSWORD) + " --allow-weaker-protection");
        second.run("link status dr --wait");

        assertThat(second.run("link verify dr")).contains("--allow-weaker-protection permits");
    }

    @Test
    void changedPasswordOfTheLinkLocksNeitherClusterOut() throws Exception {
        start();
        pair.create();
        setPassword(first, "link", "rotated");
        awaitStatus(second, "authentication with");
        awaitStatus(
                second,
                "moldau link create dr --standby --from %s --source-config FILE"
                        .formatted(first.address(1)));
        second.run("link resume dr --source-config " + pair.loginFile("link", "rotated"));
        awaitStatus(second, "link keeps its former password");
        assertThat(pair.acceptsLogin(second, "link", LINK_PASSWORD)).isTrue();

        second.run(pair.create("rotated"));

        eventually().until(() -> !pair.acceptsLogin(second, "link", LINK_PASSWORD));
        second.run("link switchover dr");
    }

    @Test
    void primaryKeepsItsAccessToTheStandbyWhenItRevokesIt() throws Exception {
        start();
        SecuredPair.addLinkUser(first, "back");
        second.run(
                pair.create(LINK_PASSWORD)
                        + " --standby-config "
                        + pair.loginFile("back", LINK_PASSWORD));
        second.run("link status dr --wait");
        var acls = second.image().acls().sorted();

        first.run("acls remove --principal back --operation ClusterAction --cluster");

        awaitStatus(second, "User:back keeps its former rights");
        assertThat(second.image().acls().sorted()).isEqualTo(acls);
    }

    @Test
    void removedUserAndUnreadableTopicFollowWithoutThePermissionForKeys() throws Exception {
        start("super.users=User:ANONYMOUS;User:link");
        setPassword(first, "ann", "secret");
        pair.create();
        try (var session = pair.consumer(second, "ann", "secret")) {
            session.listTopics();

            first.run("acls remove --principal link --operation Alter --cluster");
            first.run("acls deny --principal link --operation All --topic orders");
            first.run("acls deny --principal link --operation All --topic hidden");
            first.createTopic("hidden", Map.of());
            first.run("users remove ann");

            eventually()
                    .untilAsserted(() ->
                            assertThatThrownBy(session::listTopics)
                                    .isInstanceOf(SaslAuthenticationException.class));
        }
        awaitStatus(second, "needs the operation Alter");
        awaitStatus(second, "hidden-0");
        assertThat(second.image().topic("orders")).isNotNull();
        assertThat(second.failure("link verify dr")).contains("passwords are not compared");
    }

    @Test
    void clusterActionAloneNeitherStopsThePrimarysWritesNorAddsSchemas() throws Exception {
        start();
        pair.create();
        first.run("acls remove --principal link --operation Alter --cluster");
        var link = second.image().links().link("dr");
        var stopWrites = HandoverRequest.newBuilder().setId(1).setStopWritesMs(1_000);
        var addSchemas = SchemasRequest.newBuilder().setKeep(LostSchemas.getDefaultInstance());

        try (var peer = new PeerClient(new SourceConfig("dr", link.getSettings()))) {
            for (var request :
                    List.of(
                            PeerRequest.newBuilder().setHandover(stopWrites),
                            PeerRequest.newBuilder().setSchemas(addSchemas))) {
                request.setClusterId(second.image().clusterId()).setState(link.getPair().getOwn());
                var envelope = LinkRequest.newBuilder().setLink("dr").setPeer(request);
                assertThatThrownBy(() -> peer.send(envelope)).hasMessage(PeerClient.DENIED);
            }
            var own = link.getPair().getOwn();
            for (long epoch : List.of(own.getEpoch(), own.getEpoch() + 2)) {
                var claim =
                        PeerRequest.newBuilder()
                                .setClusterId(second.image().clusterId())
                                .setState(
                                        own.toBuilder().setRole(PairRole.PRIMARY).setEpoch(epoch));
                var envelope = LinkRequest.newBuilder().setLink("dr").setPeer(claim);
                assertThatThrownBy(() -> peer.send(envelope)).hasMessage(PeerClient.DENIED);
            }
        }
        first.produce("orders", "b");

        // The primary still learns of a real promotion, because it asks the other cluster itself.
        second.run("link promote dr --force");
        first.awaitRole(PairRole.FENCED);
    }

    private String asLink(LinkNode node) throws Exception {
        return " --command-config %s -b %s"
                .formatted(pair.loginFile("link", LINK_PASSWORD), node.address(1));
    }

    @Test
    void promotionThatMayTruncateNeedsDeleteOnTheTopics() throws Exception {
        start();
        pair.create();
        var promote = "link promote dr --force" + asLink(second);

        assertThat(second.failure(promote)).contains("operation Delete", "--accept transactions");

        second.awaitRole(PairRole.STANDBY);
        assertThat(second.run(promote + " --accept transactions")).contains("now the primary");
    }

    @Test
    void savedRecordsOfADeletedTopicAreNotOpenToTheUsersOfANewOneWithItsName() throws Exception {
        start();
        setPassword(first, "ann", "secret");
        first.run("acls allow --principal ann --operation All --topic orders");
        pair.create();
        second.run("link pause dr");
        // The first record completes the fetch that was in flight.
        first.produce("orders", "x".repeat(100_000), "confidential");
        second.run("link promote dr --force");
        first.run("link failback dr");
        first.run("link switchover dr");
        var asAnn =
                " --command-config %s -b %s"
                        .formatted(pair.loginFile("ann", "secret"), first.address(1));
        assertThat(first.run("strays export orders" + asAnn)).contains("confidential");

        first.admin().deleteTopics(List.of("orders")).all().get();
        first.createTopic("orders", Map.of());

        assertThat(first.failure("strays export orders" + asAnn))
                .contains("ALTER on the cluster")
                .doesNotContain("confidential");
        assertThat(first.failure("strays discard orders" + asAnn)).contains("ALTER on the cluster");
        assertThat(first.run("strays export orders" + asLink(first))).contains("confidential");
    }
}

package io.moldau.cli.link;

import static io.moldau.cli.link.LinkNode.eventually;
import static io.moldau.cli.link.SecuredPair.setPassword;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.metadata.TrashedTopic;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// What a secured standby copies besides records. The tests share one pair, which had the same user
/// and ACL in both clusters before it was created.
@Timeout(120)
class PairStateTest {
    private static SecuredPair pair;
    private static LinkNode primary;
    private static LinkNode standby;
    private static String creation;

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        pair = new SecuredPair(directory, "log.retention.ms=3600000", "num.partitions=4");
        primary = pair.first;
        standby = pair.second;
        for (var topic : List.of("orders", "payments")) {
            primary.createTopic(topic, Map.of("cleanup.policy", "delete"));
            primary.produce(topic, "a");
        }
        setPassword(primary, "ann", "first");
        setPassword(standby, "ann", "own");
        for (var node : List.of(primary, standby)) {
            node.run("acls allow --principal ann --operation Read --topic orders");
        }
        set(
                new ConfigResource(ConfigResource.Type.GROUP, "jobs"),
                "share.auto.offset.reset",
                "earliest");
        set(new ConfigResource(ConfigResource.Type.CLIENT_METRICS, "all"), "interval.ms", "60000");
        var entity = new ClientQuotaEntity(Map.of(ClientQuotaEntity.USER, "ann"));
        var quota = List.of(new ClientQuotaAlteration.Op("producer_byte_rate", 1e6));
        primary.admin()
                .alterClientQuotas(List.of(new ClientQuotaAlteration(entity, quota)))
                .all()
                .get();
        creation = pair.create();
    }

    @AfterAll
    static void stop() {
        pair.close();
    }

    private static void set(ConfigResource resource, String name, String value) throws Exception {
        var change = new AlterConfigOp(new ConfigEntry(name, value), AlterConfigOp.OpType.SET);
        primary.admin().incrementalAlterConfigs(Map.of(resource, List.of(change))).all().get();
    }

    @Test
    void creationNamesTheReplacedPasswordsAndTheBrokerSettingsThatDiffer() {
        assertThat(creation)
                .contains("ann, link", "num.partitions is '4' here and '1'")
                .doesNotContain(SecuredPair.LINK_PASSWORD);
    }

    @Test
    void standbyHasTheSettingsAndQuotasOfThePrimary() {
        var image = standby.image();

        assertThat(image.configs(new ConfigResource(ConfigResource.Type.TOPIC, "orders")))
                .isEqualTo(Map.of("cleanup.policy", "delete", "retention.ms", "604800000"));
        assertThat(image.configs(new ConfigResource(ConfigResource.Type.GROUP, "jobs")))
                .containsEntry("share.auto.offset.reset", "earliest");
        assertThat(image.configs(new ConfigResource(ConfigResource.Type.CLIENT_METRICS, "all")))
                .containsEntry("interval.ms", "60000");
        assertThat(image.quotas()).hasSize(1).isEqualTo(primary.image().quotas());
        assertThat(image.links().link("dr").getPair().getCopiedMsMap())
                .containsKeys("topics", "settings", "acls", "quotas", "users");
        assertThat(standby.run("link verify dr")).contains("num.partitions");
    }

    @Test
    void revokedAclStopsReadsAlthoughBothClustersHadItBeforeTheLink() {
        assertThat(pair.acceptsLogin(standby, "ann", "own")).isFalse();
        assertThat(pair.allowsRead(standby, "ann", "first", "orders")).isTrue();

        primary.run("acls remove --principal ann --operation Read --topic orders");

        eventually().until(() -> !pair.allowsRead(standby, "ann", "first", "orders"));
    }

    @Test
    void keysAreAuditedOnlyWhenTheyAreSent() throws Exception {
        long before = sentKeys();
        standby.run("link verify dr");

        setPassword(primary, "bob", "secret");

        eventually().until(() -> pair.acceptsLogin(standby, "bob", "secret"));
        eventually().until(() -> sentKeys() == before + 1);
    }

    private static long sentKeys() throws IOException {
        return Files.readAllLines(pair.auditLog("first")).stream()
                .filter(line -> line.contains("SendScramKeys"))
                .count();
    }

    @Test
    void recreatedTopicIsCopiedAnewAndItsPredecessorIsInTheTrash() throws Exception {
        primary.admin().deleteTopics(List.of("payments")).all().get();
        primary.createTopic("payments", Map.of());
        primary.produce("payments", "b");

        eventually().until(() -> !standby.image().trash().all().isEmpty());
        standby.awaitRecords("payments", "0=b");
        assertThat(standby.image().trash().all())
                .extracting(TrashedTopic::name)
                .containsExactly("payments");
    }
}

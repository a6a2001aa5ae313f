package io.moldau.chaos.link;

import static io.moldau.chaos.link.LinkedCluster.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.chaos.differential.KafkaNodes;
import io.moldau.chaos.run.AcceptanceSupport;
import io.moldau.testing.TestClients;
import io.moldau.testing.Tier;
import java.nio.file.Files;
import java.util.List;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.resource.ResourceType;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Tests that the report is true for three nodes of each Kafka version, and after they are killed.
@Tag(Tier.FULL)
@Timeout(600)
class LinkReportIT {
    private static final String PROMOTE =
            "link promote old --leave-source-open --idle 0 --topics orders";
    private static final String LOGIN =
            "org.apache.kafka.common.security.plain.PlainLoginModule required ";
    private static final List<String> SETTINGS =
            List.of(
                    "authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer",
                    "super.users=User:ANONYMOUS",
                    "allow.everyone.if.no.acl.found=true",
                    "auto.create.topics.enable=false",
                    "offsets.topic.num.partitions=3",
                    "transaction.state.log.num.partitions=1",
                    "sasl.enabled.mechanisms=PLAIN",
                    "listener.name.sasl_plaintext.plain.sasl.jaas.config="
                            + LOGIN
                            + "user_link=\"secret\";");

    private LinkedCluster kafka;
    private LinkedCluster moldau;

    @ParameterizedTest
    @CsvSource({"kafka-tools-3.9.1", KafkaNodes.JARS})
    void reportAgreesWithWhatClientsSee(String jars) throws Exception {
        var home =
                AcceptanceSupport.cleanDirectory(
                        AcceptanceSupport.workDirectory().resolve("link-report-" + jars));
        var saslPorts = Stream.generate(AcceptanceSupport::freePort).limit(3).toList();
        try (var nodes = KafkaNodes.launch(jars, home, 3, SETTINGS, saslPorts);
                var broker = AcceptanceSupport.startBroker("link-report")) {
            nodes.awaitServing();
            kafka = new LinkedCluster(nodes.bootstrap());
            moldau = new LinkedCluster(broker.bootstrap());
            fillSource();
            var settings =
                    Files.write(
                            home.resolve("source.properties"),
                            List.of(
                                    "security.protocol=SASL_PLAINTEXT",
                                    "sasl.mechanism=PLAIN",
                                    "sasl.jaas.config="
                                            + LOGIN
                                            + "username=\"link\" password=\"secret\";"));
            moldau.run(
                    "link create old --allow-weaker-protection --from 127.0.0.1:%s --source-config %s"
                            .formatted(saslPorts.getFirst(), settings));
            moldau.run("link status old --wait");

            eventually()
                    .untilAsserted(() ->
                            assertThat(moldau.run("link verify old --wait 0"))
                                    .contains("permits, this cluster does not enforce ACLs"));
            assertSameOrders();
            changeTheSourceOfAPausedLink();
            promoteWithAPendingOffset();
            forcePromotionWithout(nodes);
        }
    }

    private void fillSource() throws Exception {
        try (var admin = kafka.admin()) {
            eventually()
                    .ignoreExceptions()
                    .until(() -> admin.describeCluster().nodes().get().size() == 3);
        }
        TestClients.of(kafka.bootstrap()).createTopic(new NewTopic("orders", 3, (short) 3));
        TestClients.of(kafka.bootstrap()).createTopic(new NewTopic("standby", 1, (short) 3));
        for (boolean commits : List.of(true, false)) {
            try (var producer = kafka.beginTransaction("app")) {
                for (int i = 0; i < 3; i++) {
                    producer.send(new ProducerRecord<>("orders", i, null, "v" + i)).get();
                }
                if (commits) {
                    producer.commitTransaction();
                } else {
                    producer.abortTransaction();
                }
            }
        }
        kafka.produce("standby", "copied");
        kafka.commit("billing", "orders", 1);
    }

    private void awaitFindings(String... names) {
        eventually()
                .untilAsserted(() ->
                        assertThat(moldau.run(1, "link verify old --wait 0").lines())
                                .contains("Names for --accept: " + String.join(",", names)));
    }

    private void assertSameOrders() throws Exception {
        assertThat(moldau.values("orders"))
                .isNotEmpty()
                .containsExactlyInAnyOrderElementsOf(kafka.values("orders"));
        assertThat(moldau.committed("billing", "orders"))
                .isEqualTo(kafka.committed("billing", "orders"));
        assertThat(moldau.setting("orders", "retention.ms"))
                .isEqualTo(kafka.setting("orders", "retention.ms"));
    }

    /// A fetch that is in flight at the pause may still copy a record.
    private void pauseWithLag(String topic) {
        moldau.run("link pause old");
        eventually()
                .until(() -> {
                    kafka.produce(topic, "later");
                    return moldau.run("link status old").contains(" behind");
                });
    }

    private void changeTheSourceOfAPausedLink() throws Exception {
        pauseWithLag("orders");
        kafka.produce("orders", "missing");
        kafka.commit("billing", "orders", 2);
        kafka.set("orders", "retention.ms", "-1");
        kafka.setAcl(
                LinkedCluster.allow("ann", AclOperation.READ, ResourceType.TOPIC, "pay"), true);
        TestClients.of(kafka.bootstrap()).createTopic("payments", 1);

        awaitFindings(
                "topics:unchecked:pay",
                "end-offsets:different:orders",
                "records:unchecked:remainder",
                "transactions:unchecked:remainder",
                "offsets:behind:billing",
                "settings:retention.ms:orders",
                "acls:only-source:ann");
        moldau.run("link resume old");
    }

    private void promoteWithAPendingOffset() throws Exception {
        var promote = PROMOTE + " --accept acls:authorizer:source";
        try (var producer = kafka.beginTransaction("app")) {
            kafka.sendOffset(producer, "first", "orders", 2);
            eventually()
                    .until(() ->
                            moldau.run(1, promote + " --timeout 2")
                                    .contains("open transaction in the source: first"));
            producer.commitTransaction();
        }

        moldau.run(promote);

        assertSameOrders();
        assertThat(moldau.committed("first", "orders")).isEqualTo(2);
    }

    private void forcePromotionWithout(KafkaNodes nodes) {
        pauseWithLag("standby");
        int written = kafka.values("standby").size();
        eventually()
                .until(() ->
                        moldau.run("link status old")
                                .contains(
                                        " %s record"
                                                .formatted(
                                                        written
                                                                - moldau.values("standby")
                                                                        .size())));
        List.of(1, 2, 3).forEach(nodes::kill);

        var output = moldau.run("link promote old --force");

        var kept = moldau.values("standby");
        assertThat(kept).startsWith("0=copied");
        assertThat(output)
                .contains(
                        "without a comparison",
                        "not copied: standby (%s)".formatted(written - kept.size()))
                .doesNotContain("equal");
        assertThat(output.lines().filter(line -> line.matches("\\S+ +unchecked .*"))).hasSize(10);
    }
}

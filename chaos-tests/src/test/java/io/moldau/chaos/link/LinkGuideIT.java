package io.moldau.chaos.link;

import static io.moldau.chaos.link.LinkedCluster.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.chaos.differential.KafkaNodes;
import io.moldau.chaos.run.AcceptanceSupport;
import io.moldau.testing.TestClients;
import io.moldau.testing.Tier;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Runs the `moldau link` commands of docs/operate/migration.md as written, against a Kafka node
/// with SASL and an authorizer. Only the source's address differs.
@Tag(Tier.FULL)
class LinkGuideIT {
    private static final Pattern BLOCK = Pattern.compile("(?s)```(sh|properties)\\n(.*?)```");
    private static final List<String> SETTINGS =
            List.of(
                    "offsets.topic.replication.factor=1",
                    "offsets.topic.num.partitions=1",
                    "authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer",
                    "super.users=User:ANONYMOUS;User:link",
                    "sasl.enabled.mechanisms=PLAIN",
                    "listener.name.sasl_plaintext.plain.sasl.jaas.config=org.apache.kafka.common.security.plain.PlainLoginModule required user_link=\"secret\";");

    @TempDir Path directory;

    @Test
    void commandsMoveATopicToMoldauAndBack() throws Exception {
        int saslPort = AcceptanceSupport.freePort();
        try (var kafkaNodes =
                        KafkaNodes.launch(
                                KafkaNodes.JARS,
                                directory.resolve("kafka"),
                                1,
                                SETTINGS,
                                List.of(saslPort));
                var broker =
                        AcceptanceSupport.startBroker(
                                "link-guide",
                                "authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer",
                                "super.users=User:ANONYMOUS")) {
            // given
            kafkaNodes.awaitServing();
            var kafka = new LinkedCluster(kafkaNodes.bootstrap());
            var moldau = new LinkedCluster(broker.bootstrap());
            TestClients.of(kafka.bootstrap()).createTopic("orders", 1);
            kafka.produce("orders", "a");
            var guide =
                    Files.readString(
                            AcceptanceSupport.checkout().resolve("docs/operate/migration.md"));

            // when
            for (var block : BLOCK.matcher(guide).results().toList()) {
                var text = block.group(2);
                if (block.group(1).equals("properties")) {
                    Files.writeString(directory.resolve("source.properties"), text);
                } else if (text.startsWith("moldau link ")) {
                    run(text.replace("kafka1:9092", "127.0.0.1:" + saslPort), moldau);
                }
                if (text.startsWith("moldau link promote")) {
                    assertThat(aclCount(kafka)).as("the ACL of the fence").isEqualTo(1);
                    moldau.produce("orders", "b");
                }
            }

            // then
            assertThat(kafka.values("orders")).containsExactly("0=a", "1=b");
            eventually().until(() -> aclCount(kafka) == 0);
            assertThat(moldau.run("link list")).contains("There are no links");
            assertThat(broker.logText()).doesNotContain("\"secret\"");
        }
    }

    private static int aclCount(LinkedCluster cluster) throws Exception {
        try (var admin = cluster.admin()) {
            return admin.describeAcls(AclBindingFilter.ANY).values().get().size();
        }
    }

    private void run(String commands, LinkedCluster moldau) throws Exception {
        var output = directory.resolve("output.txt");
        var script = commands.replaceAll("(?m)^moldau ", "\"\\$MOLDAU\" ");
        var builder = new ProcessBuilder("sh", "-ec", script).directory(directory.toFile());
        builder.environment().put("MOLDAU", AcceptanceSupport.executable().toString());
        builder.environment().put("MOLDAU_BOOTSTRAP", moldau.bootstrap());
        builder.environment().put("JAVA_HOME", System.getProperty("java.home"));
        var process = builder.redirectErrorStream(true).redirectOutput(output.toFile()).start();
        try {
            assertThat(process.waitFor(3, TimeUnit.MINUTES)).as(commands).isTrue();
            System.out.print(commands + Files.readString(output));
            assertThat(process.exitValue()).as("%s%s", commands, Files.readString(output)).isZero();
        } finally {
            process.descendants().forEach(ProcessHandle::destroyForcibly);
            process.destroyForcibly();
        }
    }
}

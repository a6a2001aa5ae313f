package io.moldau.chaos.link;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.moldau.chaos.run.AcceptanceSupport;
import io.moldau.chaos.run.BrokerProcess;
import io.moldau.testing.Tier;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import org.apache.kafka.common.errors.PolicyViolationException;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Runs the commands of docs/operate/standby-cluster.md as written, with other addresses.
@Tag(Tier.FULL)
class StandbyDocumentIT {
    private static final Pattern BLOCK = Pattern.compile("(?s)```sh\\n(.*?)```");

    @TempDir Path directory;

    @Test
    void commandsFailOverAndReturn() throws Exception {
        try (var primaryNode = start("standby-primary");
                var standbyNode = start("standby-standby")) {
            var primary = new LinkedCluster(primaryNode.bootstrap());
            var standby = new LinkedCluster(standbyNode.bootstrap());
            var blocks = blocks(primary, standby);
            var next = blocks.iterator();
            primary.run("acls allow --principal User:* --operation All --topic *");
            primary.run("topics create orders -p 1");
            primary.produce("orders", "a", "b");
            primary.commit("billing", "orders", 1);

            // Prepare.
            run(0, next.next());

            // The primary takes a record that the standby never fetches, and fails.
            standbyNode.stop();
            primary.produce("orders", "lost");
            primaryNode.kill();
            standbyNode.start();
            assertThat(run(0, next.next())).contains("Promoted 1 topic");
            assertThat(standby.committed("billing", "orders")).isEqualTo(1);
            standby.produce("orders", "c");
            standby.commit("billing", "orders", 3);

            // The former primary runs again.
            primaryNode.start();
            run(0, next.next());
            assertRejectsWrites(primary, TopicAuthorizationException.class);
            assertThat(run(1, next.next())).contains("orders-0 differs at offset 2");
            run(0, next.next());
            assertThat(Files.readAllLines(directory.resolve("lost.jsonl")))
                    .singleElement()
                    .asString()
                    .contains("\"lost\"");

            // Return.
            run(0, next.next());
            run(0, next.next());
            assertRejectsWrites(primary, PolicyViolationException.class);
            run(0, next.next());
            assertRejectsWrites(standby, TopicAuthorizationException.class);
            primary.produce("orders", "d");
            run(0, next.next());
            run(0, blocks.getFirst());

            assertThat(next).isExhausted();
            for (var cluster : List.of(primary, standby)) {
                assertThat(cluster.values("orders")).containsExactly("0=a", "1=b", "2=c", "3=d");
                assertThat(cluster.committed("billing", "orders")).isEqualTo(3);
            }
        }
    }

    private static BrokerProcess start(String name) {
        return AcceptanceSupport.startBroker(
                name,
                "authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer",
                "allow.everyone.if.no.acl.found=true");
    }

    private static void assertRejectsWrites(LinkedCluster cluster, Class<?> cause) {
        assertThatThrownBy(() -> cluster.produce("orders", "rejected")).cause().isInstanceOf(cause);
    }

    private static List<String> blocks(LinkedCluster primary, LinkedCluster standby)
            throws Exception {
        var page =
                Files.readString(
                                AcceptanceSupport.checkout()
                                        .resolve("docs/operate/standby-cluster.md"))
                        .replace("primary:9092", primary.bootstrap())
                        .replace("standby:9092", standby.bootstrap());
        return BLOCK.matcher(page).results().map(block -> block.group(1)).toList();
    }

    private String run(int expectedStatus, String commands) throws Exception {
        var output = directory.resolve("output.txt");
        var script = commands.replaceAll("(?m)^ *moldau ", "\"\\$MOLDAU\" ");
        var builder = new ProcessBuilder("sh", "-ec", script).directory(directory.toFile());
        builder.environment().put("MOLDAU", AcceptanceSupport.executable().toString());
        builder.environment().put("JAVA_HOME", System.getProperty("java.home"));
        var process = builder.redirectErrorStream(true).redirectOutput(output.toFile()).start();
        try {
            assertThat(process.waitFor(3, TimeUnit.MINUTES)).as(commands).isTrue();
            var text = Files.readString(output);
            System.out.print(commands + text);
            assertThat(process.exitValue()).as("%s%s", commands, text).isEqualTo(expectedStatus);
            return text;
        } finally {
            process.descendants().forEach(ProcessHandle::destroyForcibly);
            process.destroyForcibly();
        }
    }
}

package io.moldau.cli.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.moldau.broker.app.InProcessNodes;
import io.moldau.cli.CommandResult;
import io.moldau.cli.common.ExitStatus;
import io.moldau.testing.Prerequisites;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CheckRemovalCommandTest {
    private static final String FIRST_TWO = "nodes check-removal --keep 127.0.0.1,127.0.0.2";

    private final InProcessNodes nodes = new InProcessNodes();

    @AfterEach
    void stop() {
        nodes.close();
    }

    private CommandResult run(String line) {
        return CommandResult.of(
                line + " -b 127.0.0.1:" + nodes.node(1).listeners().getFirst().port());
    }

    private void awaitResult(String line, int status, String text) {
        await().atMost(Duration.ofMinutes(1))
                .untilAsserted(() -> {
                    var result = run(line);
                    assertThat(result.text()).contains(text);
                    assertThat(result.status()).isEqualTo(status);
                });
    }

    private void start(Path directory, Map<String, String> overrides) {
        Prerequisites.requireLoopback("127.0.0.3");
        nodes.startAll(
                3,
                id -> {
                    var settings = new HashMap<>(nodes.joinSettings(id, 3));
                    settings.put("node.id", Integer.toString(id));
                    settings.put("log.dir", directory.resolve("node" + id).toString());
                    settings.put("listeners", "PLAINTEXT://127.0.0." + id + ":0");
                    settings.putAll(overrides);
                    return settings;
                });
    }

    @Test
    void countsTheReplicasOfATopicThatTheUserMayNotDescribe(@TempDir Path directory) {
        start(
                directory,
                Map.of(
                        "cluster.secret",
                        "0123456789abcdef0123456789abcdef",
                        "authorizer.class.name",
                        "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
                        "allow.everyone.if.no.acl.found",
                        "true"));
        awaitResult("topics create hidden -p 3 -r 1", ExitStatus.OK, "hidden");
        run("acls allow --principal owner --operation Read --topic hidden").assertSuccess();
        await().until(() -> !run("topics list").text().contains("hidden"));

        awaitResult(FIRST_TWO, ExitStatus.NOT_REMOVABLE, "It holds 1 replica");
    }

    @Test
    void onlyDrainedNodesThatLeaveAMajorityCanBeRemoved(@TempDir Path directory) {
        start(directory, Map.of());

        awaitResult("nodes check-removal --keep 127.0.0", ExitStatus.OK, "no other nodes");
        awaitResult(FIRST_TWO, ExitStatus.NOT_REMOVABLE, "can still receive replicas");
        run("topics create orders -p 3 -r 1").assertSuccess();
        awaitResult(
                FIRST_TWO,
                ExitStatus.NOT_REMOVABLE,
                "It holds 1 replica; run: moldau nodes drain 3");
        run("nodes drain 3").assertSuccess();
        awaitResult(FIRST_TWO, ExitStatus.OK, "The nodes [3] can be stopped");
        awaitResult(
                "nodes check-removal --keep 127.0.0.1",
                ExitStatus.NOT_REMOVABLE,
                "only 1 of 3 voters");
    }
}

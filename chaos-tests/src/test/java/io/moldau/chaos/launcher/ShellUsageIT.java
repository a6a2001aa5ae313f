package io.moldau.chaos.launcher;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.app.BrokerNode;
import io.moldau.broker.app.InProcessNodes;
import io.moldau.chaos.run.AcceptanceSupport;
import io.moldau.chaos.run.CliInvocation;
import io.moldau.testing.TestClients;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.ScramCredentialInfo;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.clients.admin.UserScramCredentialUpsertion;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/// Runs commands whose behavior depends on the terminal or the environment of their shell.
class ShellUsageIT {
    private static final Duration TIMEOUT = Duration.ofSeconds(90);
    private static final String PASSWORD = "edu-secret";

    @TempDir private Path directory;

    @Test
    @EnabledOnOs(OS.LINUX) // The options of `script` differ on macOS.
    void promptsForAPasswordWhileRecordsArePipedIn() throws Exception {
        try (var node = startWithScramUser()) {
            // given
            var produce =
                    "echo hello | '%s' produce greetings --user edu -b %s"
                            .formatted(AcceptanceSupport.executable(), address(node, 1));
            var terminal = start("script", "-qec", produce, "/dev/null");
            try {
                Awaitility.await()
                        .atMost(TIMEOUT)
                        .until(() -> !terminal.isAlive() || output().contains("Password for"));
                assertThat(output()).contains("Password for edu: ");

                // when
                terminal.getOutputStream().write((PASSWORD + "\n").getBytes(UTF_8));
                terminal.getOutputStream().flush();

                // then
                assertThat(terminal.waitFor(TIMEOUT)).isTrue();
                assertThat(terminal.exitValue()).as(output()).isZero();
                assertThat(output()).doesNotContain(PASSWORD);
            } finally {
                terminal.destroy();
            }
            var consumed = CliInvocation.run("consume", "greetings", "-e", "-b", address(node, 0));
            assertThat(consumed.output()).isEqualTo("hello\n");
        }
    }

    @Test
    void listsTheStraysOfTheDefaultDataDirectory() throws Exception {
        // given
        Files.createDirectory(directory.resolve("moldau"));

        // when
        var list = start(AcceptanceSupport.executable().toString(), "strays", "list");

        // then
        assertThat(list.waitFor(TIMEOUT)).isTrue();
        assertThat(output()).isEqualTo("There are no stray partition directories.\n");
    }

    private BrokerNode startWithScramUser() throws Exception {
        var settings =
                Map.of(
                        "listeners", "PLAINTEXT://127.0.0.1:0,SASL_PLAINTEXT://127.0.0.1:0",
                        "sasl.enabled.mechanisms", "SCRAM-SHA-512",
                        "admin.listen", "",
                        "log.dirs", directory.resolve("data").toString());
        var node = InProcessNodes.startNode(settings);
        var scram = new ScramCredentialInfo(ScramMechanism.SCRAM_SHA_512, 4096);
        try (var admin = TestClients.of(address(node, 0)).admin()) {
            var user = new UserScramCredentialUpsertion("edu", scram, PASSWORD);
            admin.alterUserScramCredentials(List.of(user)).all().get();
        }
        return node;
    }

    private static String address(BrokerNode node, int listener) {
        return "127.0.0.1:" + node.listeners().get(listener).port();
    }

    private Process start(String... command) throws IOException {
        var builder = new ProcessBuilder(command).redirectErrorStream(true);
        builder.environment().put("JAVA_HOME", System.getProperty("java.home"));
        builder.environment().put("XDG_DATA_HOME", directory.toString());
        builder.environment().put("SHELL", "/bin/sh");
        return builder.redirectOutput(directory.resolve("output").toFile()).start();
    }

    private String output() throws IOException {
        return Files.readString(directory.resolve("output"));
    }
}

package io.moldau.cli.completion;

import static io.moldau.cli.TestCommands.printingTo;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.app.InProcessNodes;
import io.moldau.broker.app.TestNodes;
import io.moldau.cli.Main;
import io.moldau.cli.common.CliSession;
import io.moldau.testing.TestClients;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class NameLookupTest {
    @TempDir static Path directory;
    private static InProcessNodes node;

    @BeforeAll
    static void start() throws Exception {
        node = TestNodes.standalone(directory);
        node.commands().run("topics create orders");
        node.commands().run("quotas set --for-user ann --for-client-id shop request_percentage=9");
        node.commands().run("quotas set --for-default-user request_percentage=100000");
        try (var admin = TestClients.of(node.bootstrap()).admin()) {
            for (var group : List.of("app:1", "a $(b)'", "-bother:9092", "a\nb", "a\u001b[2J")) {
                var offsets = Map.of(new TopicPartition("orders", 0), new OffsetAndMetadata(0));
                admin.alterConsumerGroupOffsets(group, offsets).all().get();
            }
        }
    }

    @AfterAll
    static void stop() {
        node.close();
    }

    /// @param line has a `|` before and after the text that the shell replaces
    private static List<String> names(String shell, String line, int timeoutMs) {
        var request = ("moldau " + line).replace("NODE", node.bootstrap()).replace('|', '\0');
        var bytes = new ByteArrayOutputStream();
        var out = printingTo(bytes);
        var session =
                new CliSession(new ByteArrayInputStream(request.getBytes(UTF_8)), out, out, false);
        assertThat(Main.run(session, "completion", shell, "--names", "--timeout-ms=" + timeoutMs))
                .isZero();
        return bytes.toString(UTF_8).lines().toList();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = ';',
            quoteCharacter = '%',
            value = {
                "topics describe -b NODE |o|; orders",
                "topics trim |o| -b 'NODE'; orders",
                "consume --bootstrap-server=NODE |o|; orders",
                "configs set topic |o| -b NODE; orders",
                "groups reset-offsets g -b NODE -t |o|; orders",
                "acls list -b NODE --group |ap|; app:1",
                "consume orders -b NODE -G app:||; 1",
                "groups describe -b NODE |a\\ |; a\\ \\$\\(b\\)\\'",
                "groups describe -b NODE '|a|; app:1",
                "quotas list -b NODE --for-user ||; ann",
                "quotas explain -b NODE --for-client-id |s|; shop",
                "quotas delete -b NODE --for-user ann |pro|; producer_byte_rate",
                "topics create -b NODE |o|;",
                "topics alter orders -b NODE |o|;",
                "topics describe -b NODE --user alice |o|;",
                "topics describe -b NODE --profile ../invalid |o|;"
            })
    void completesTheWordForBash(String line, String expected) {
        assertThat(names("bash", line, 60_000))
                .isEqualTo(expected == null ? List.of() : List.of(expected));
    }

    @Test
    void omitsNamesThatWouldBeOptionsOrControlTheTerminal() {
        assertThat(names("zsh", "groups describe -b NODE ||", 60_000))
                .containsExactly("a $(b)'", "app:1");
    }

    @Test
    void printsNothingIfTheClusterDoesNotRespond() throws Exception {
        try (var silent = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            assertThat(
                            names(
                                    "fish",
                                    "topics describe -b 127.0.0.1:" + silent.getLocalPort() + " ||",
                                    100))
                    .isEmpty();
        }
    }
}

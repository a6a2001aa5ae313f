package io.moldau.cli.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.moldau.broker.app.TestNodes;
import io.moldau.cli.Main;
import io.moldau.cli.TestCommands;
import io.moldau.cli.common.CliSession;
import io.moldau.cli.common.ExitStatus;
import io.moldau.testing.Tier;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag(Tier.FULL)
class RecoverCommandTest {
    @TempDir Path data;
    private final ByteArrayOutputStream output = new ByteArrayOutputStream();

    @BeforeEach
    void createTopic() {
        try (var node = TestNodes.standalone(data)) {
            node.commands().run("topics create orders");
        }
    }

    private int recover(String... options) {
        output.reset();
        var out = TestCommands.printingTo(output);
        var arguments =
                Stream.concat(Stream.of("recover", "--data", data.toString()), Stream.of(options));
        return Main.run(
                new CliSession(InputStream.nullInputStream(), out, out, false),
                arguments.toArray(String[]::new));
    }

    private void assertTopicExists() {
        try (var node = TestNodes.standalone(data)) {
            assertThat(node.commands().run("topics list"))
                    .anyMatch(line -> line.contains("orders"));
        }
    }

    private String text() {
        return output.toString(StandardCharsets.UTF_8);
    }

    @Test
    void changesNothingWithoutConfirmation() throws IOException {
        var identity = Files.readString(data.resolve("quorum/quorum.properties"));

        assertThat(recover()).isEqualTo(ExitStatus.FAILURE);
        assertThat(recover("--keep", "7", "--yes")).isEqualTo(ExitStatus.USAGE);
        assertThat(recover("--dry-run", "--format", "json")).isEqualTo(ExitStatus.OK);

        assertThat(text()).startsWith("{").contains("\"partitions\":1", "\"changed\":false");
        assertThat(data.resolve("quorum/quorum.properties")).hasContent(identity);
    }

    @Test
    void mayBeRepeatedBeforeAndAfterAStart() {
        assertThat(recover("--yes")).isEqualTo(ExitStatus.OK);
        assertThat(recover("--yes")).isEqualTo(ExitStatus.OK);
        assertTopicExists();
        assertThat(recover("--yes")).isEqualTo(ExitStatus.OK);
        assertTopicExists();
    }

    @Test
    void completesARecoveryThatWasInterruptedBetweenItsRenames() throws IOException {
        recover("--yes");
        Files.move(data.resolve("quorum"), data.resolve("quorum.recovering"));
        assertThatThrownBy(() -> TestNodes.standalone(data).close())
                .hasMessageContaining("moldau recover was interrupted");

        assertThat(recover()).isEqualTo(ExitStatus.OK);

        assertTopicExists();
    }

    @Test
    void aRejoiningNodeDoesNotBootstrapACluster() {
        assertThat(recover("--rejoin", "--yes")).isEqualTo(ExitStatus.OK);

        assertThatThrownBy(() -> TestNodes.standalone(data).close())
                .hasMessageContaining("set --join");
        assertThat(data.resolve("orders-0")).exists();
    }
}

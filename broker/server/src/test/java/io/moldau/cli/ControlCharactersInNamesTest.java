package io.moldau.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.app.InProcessNodes;
import io.moldau.broker.app.TestNodes;
import io.moldau.cli.common.CliSession;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A group whose id would clear the screen, set a color, add a line and reverse the text.
class ControlCharactersInNamesTest {
    private static final String NAME = "a\u001b[2J\u001b[31m\u009b\r\n\tb\u202e";
    private static final String REPLACED = "a?[2J?[31m????b?".replace('?', '\ufffd');

    private static InProcessNodes node;

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        node = TestNodes.monitored(directory);
        node.commands().output("topics", "create", "orders", "-p", "1");
        node.clients().commit(NAME, "orders", 0);
    }

    @AfterAll
    static void stop() {
        node.close();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "groups list",
                "groups describe NAME",
                "groups describe NAMEx",
                "groups delete NAMEx",
                "groups reset-offsets NAME --to earliest",
                "kafka-groups --list",
                "kafka-consumer-groups --list",
                "kafka-consumer-groups --describe --all-groups",
                "kafka-configs --describe --entity-type groups"
            })
    void textOutputReplacesControlCharacters(String line) {
        assertThat(run(line))
                .contains(REPLACED)
                .doesNotContain("\u001b[2J", "\u009b", "\r", "\u202e");
    }

    @Test
    void jsonOutputEscapesControlCharacters() {
        assertThat(run("groups list --format json"))
                .contains("a\\u001b[2J\\u001b[31m\\u009b\\r\\n\\tb\\u202e");
    }

    private static String run(String line) {
        var bytes = new ByteArrayOutputStream();
        var stream = TestCommands.printingTo(bytes);
        var arguments =
                new ArrayList<>(
                        List.of((line + " --bootstrap-server " + node.bootstrap()).split(" ", -1)));
        arguments.replaceAll(argument -> argument.replace("NAME", NAME));
        Main.run(
                new CliSession(InputStream.nullInputStream(), stream, stream, true),
                arguments.toArray(String[]::new));
        return bytes.toString(StandardCharsets.UTF_8);
    }
}

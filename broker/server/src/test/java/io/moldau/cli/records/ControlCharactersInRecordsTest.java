package io.moldau.cli.records;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.app.InProcessNodes;
import io.moldau.broker.app.TestNodes;
import io.moldau.cli.Main;
import io.moldau.cli.TestCommands;
import io.moldau.cli.common.CliSession;
import io.moldau.cli.common.ExitStatus;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.Map;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A record that would set the window's title, clear the screen, overwrite the line and reverse it.
class ControlCharactersInRecordsTest {
    private static final String TEXT = "ü😀\u001b]0;x\u0007\u009b2J\rb\u202e";
    private static final String ESCAPED = "ü😀\\u001b]0;x\\u0007\\u009b2J\\rb\\u202e";
    private static final String CONSOLE_CONSUMER =
            "kafka-console-consumer --from-beginning --max-messages 1 --topic ";

    /// The key and the value together are U+009B, and the value alone starts with its 8-bit form.
    private static final byte[] KEY = {'k', (byte) 0xc2};

    private static final byte[] VALUE = {(byte) 0x9b, '2', 'J'};

    private static InProcessNodes node;

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        node = TestNodes.standalone(directory);
        node.clients().createTopic("text", 1);
        node.clients().createTopic("bytes", 1);
        node.clients().configureGroup("workers", Map.of("share.auto.offset.reset", "earliest"));
        try (var producer = node.clients().bytesProducer()) {
            var text = TEXT.getBytes(UTF_8);
            var record = new ProducerRecord<>("text", text, text);
            record.headers().add(TEXT, text);
            producer.send(record).get();
            producer.send(new ProducerRecord<>("bytes", KEY, VALUE)).get();
        }
    }

    @AfterAll
    static void stop() {
        node.close();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "consume text -o beginning -c 1",
                "consume text -o beginning -c 1 -f %k",
                "consume text -o beginning -c 1 -f %h",
                "consume text -o beginning -c 1 --value-format text",
                "consume text -o beginning -c 1 --format json",
                "consume text -o beginning -c 1 --format csv",
                "consume text --share workers -c 1",
                CONSOLE_CONSUMER + "text --property print.key=true --property print.headers=true",
                CONSOLE_CONSUMER
                        + "text --value-deserializer org.apache.kafka.common.serialization.StringDeserializer"
            })
    void aTerminalGetsEscapes(String line) {
        assertThat(onTerminal(line))
                .contains(ESCAPED)
                .doesNotContain("\u001b", "\u0007", "\u009b", "\rb", "\u202e", "\\r\n");
    }

    @Test
    void aTerminalGetsEscapesForBytesThatAreNotText() {
        assertThat(onTerminal(CONSOLE_CONSUMER + "bytes --property print.key=true"))
                .isEqualTo("k\\xc2\t\\x9b2J\n");
    }

    @Test
    void aTerminalGetsTheSeparatorsOfTheUser() {
        assertThat(onTerminal("consume text -o beginning -c 1 -f \\x1b[1m%k\\r\\0%s\\n"))
                .isEqualTo("\u001b[1m" + ESCAPED + "\r\0" + ESCAPED + "\n");
        assertThat(onTerminal(CONSOLE_CONSUMER + "text --property line.separator=\u001e"))
                .isEqualTo(ESCAPED + "\u001e");
    }

    @Test
    void aPipeGetsTheBytes() {
        assertThat(run("consume text -o beginning -c 1 -f %k%s%h", false))
                .isEqualTo((TEXT + TEXT + TEXT + "=" + TEXT).getBytes(UTF_8));
        assertThat(run("consume bytes -o beginning -c 1 -f %s", false)).isEqualTo(VALUE);
        assertThat(run(CONSOLE_CONSUMER + "bytes", false)).containsExactly(0x9b, '2', 'J', '\n');
    }

    private static String onTerminal(String line) {
        return new String(run(line, true), UTF_8);
    }

    private static byte[] run(String line, boolean isTerminal) {
        var out = new ByteArrayOutputStream();
        var session =
                new CliSession(
                        InputStream.nullInputStream(),
                        TestCommands.printingTo(out),
                        System.err,
                        isTerminal);
        var arguments = (line + " --bootstrap-server " + node.bootstrap()).split(" ", -1);
        assertThat(Main.run(session, arguments)).isEqualTo(ExitStatus.OK);
        return out.toByteArray();
    }
}

package io.moldau.broker.app;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.cli.CommandResult;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ProduceTextFileTest {
    @TempDir Path directory;
    private final InProcessNodes nodes = new InProcessNodes();

    @BeforeEach
    void start() {
        nodes.start(
                1, Map.of("log.dir", directory.resolve("data").toString(), "admin.listen", "none"));
    }

    @AfterEach
    void stop() {
        nodes.close();
    }

    private String run(String line) {
        return CommandResult.of(line + " -b " + InProcessNodes.address(nodes.node(1)))
                .assertSuccess();
    }

    private CommandResult pipe(byte[] input, String line) {
        return CommandResult.of(
                line + " -b " + InProcessNodes.address(nodes.node(1)),
                new ByteArrayInputStream(input));
    }

    @Test
    void linesInUtf16OrUtf32AreRejectedAndTheirBytesCanBeSentInHex() throws IOException {
        run("topics create lines");
        for (var charset : List.of("UTF-16LE", "UTF-16BE", "UTF-32LE", "UTF-32BE")) {
            var bytes = "\uFEFFa:1\nb:2\n".getBytes(Charset.forName(charset));
            var file = " -i " + Files.write(directory.resolve("in.txt"), bytes);
            for (var options : List.of("", " -K :", file, file + " --dry-run")) {
                var result = pipe(bytes, "produce lines" + options);

                assertThat(result.status()).isEqualTo(1);
                assertThat(result.text()).contains(charset, "iconv", "No record was sent.");
            }
        }
        pipe("fffe00\n".getBytes(UTF_8), "produce lines --value-format hex").assertSuccess();

        assertThat(run("consume lines -e --value-format hex").lines()).containsExactly("fffe00");
    }

    @Test
    void theNoticeIsAlsoPrintedForStandardInput() {
        assertThat(pipe("\uFEFFa\n".getBytes(UTF_8), "produce kept").assertSuccess())
                .containsOnlyOnce("byte order mark");
    }

    @Test
    void aNoticeNamesTheMarksOfATextFileAndTheOptionsThatRemoveThem() throws IOException {
        var input =
                " -K : -i "
                        + Files.writeString(directory.resolve("in.txt"), "\uFEFFa:1\r\nb:2\r\n");
        var options = "--key-format text --value-format text";

        assertThat(run("produce kept" + input)).contains("byte order mark", "CRLF", options);
        assertThat(run("produce kept --dry-run" + input)).contains(options);
        assertThat(run("produce clean " + options + input)).doesNotContain("CRLF");

        assertThat(run("consume kept -e -f <%k=%s>")).contains("<\uFEFFa=1\r><b=2\r>");
        assertThat(run("consume clean -e -f <%k=%s>")).contains("<a=1><b=2>");
    }
}

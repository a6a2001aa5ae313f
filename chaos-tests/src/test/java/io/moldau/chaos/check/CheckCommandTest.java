package io.moldau.chaos.check;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

class CheckCommandTest {
    @TempDir private Path directory;

    private final StringWriter out = new StringWriter();
    private final StringWriter err = new StringWriter();

    @Test
    void exitsWithZeroForAValidHistory() throws URISyntaxException {
        // when
        int status = check(history("good"));

        // then
        assertThat(status).isZero();
        assertThat(out.toString())
                .contains("3 acknowledged, 4 read")
                .contains("anomalies         none");
    }

    @Test
    void exitsWithOneAndPrintsAnExcerptForAnAnomaly() throws URISyntaxException {
        // when
        int status = check(history("lost-write"));

        // then
        assertThat(status).isEqualTo(1);
        assertThat(out.toString()).contains("1 lost-write").contains("[:send 1 [0 7]]");
    }

    @Test
    void checksTheMetadataHistory() throws URISyntaxException {
        // when
        int status = check(history("good"), "--metadata", history("not-linearizable"));

        // then
        assertThat(status).isEqualTo(1);
        assertThat(out.toString()).contains("1 not-linearizable");
    }

    @Test
    void exitsWithTwoAndReportsTheLineOfAParseError() throws IOException {
        // given
        var file = Files.writeString(directory.resolve("history.edn"), "{:index 0}\n");

        // when
        int status = check(file.toString());

        // then
        assertThat(status).isEqualTo(2);
        assertThat(err.toString()).contains("line 1").contains(":type");
    }

    @Test
    void doesNotPassAHistoryWithoutOperations() throws IOException {
        var file =
                Files.writeString(directory.resolve("history.edn"), "; Moldau history, format 2\n");

        assertThat(check(file.toString())).isEqualTo(2);
        assertThat(err.toString()).contains("there is nothing to check");
    }

    @Test
    void saysWhyAFileCannotBeRead() throws IOException {
        var truncated = Files.writeString(directory.resolve("history.edn"), "{:index 0, ");

        assertThat(check(truncated.toString())).isEqualTo(2);
        assertThat(check(directory.resolve("missing.edn").toString())).isEqualTo(2);
        assertThat(check(directory.toString())).isEqualTo(2);
        assertThat(err.toString())
                .contains(
                        "found the end of the line",
                        "missing.edn: it does not exist",
                        "it is a directory");
    }

    private int check(String... arguments) {
        return new CommandLine(new CheckCommand())
                .setOut(new PrintWriter(out, true))
                .setErr(new PrintWriter(err, true))
                .execute(arguments);
    }

    private static String history(String name) throws URISyntaxException {
        return Path.of(CheckCommandTest.class.getResource(name + ".edn").toURI()).toString();
    }
}

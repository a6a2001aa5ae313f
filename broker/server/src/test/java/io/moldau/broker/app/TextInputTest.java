package io.moldau.broker.app;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.cli.CommandResult;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A command does not store U+FFFD in place of bytes that are not text, and names the file that it
/// cannot use.
class TextInputTest {
    private static final String PROTO = "syntax = 'proto2'; message A { optional string s = 1; }";

    @TempDir static Path directory;
    private static InProcessNodes nodes;

    @BeforeAll
    static void start() {
        nodes = new InProcessNodes();
        nodes.start(
                1, Map.of("log.dir", directory.resolve("data").toString(), "admin.listen", "none"));
    }

    @AfterAll
    static void stop() {
        nodes.close();
    }

    private static CommandResult run(String line) {
        return CommandResult.of(line + " -b " + InProcessNodes.address(nodes.node(1)));
    }

    private static Path latin1(String name, String text) throws IOException {
        return Files.writeString(directory.resolve(name), text, ISO_8859_1);
    }

    private static void assertRefused(CommandResult result, String... causes) {
        assertThat(result.text()).contains(causes);
        assertThat(result.status()).isNotZero();
    }

    @Test
    void aStringOfProto2ThatIsNotUtf8IsOnlyPrintedWithItsBytes() throws IOException {
        var schema = " --no-schema-prefix --value-schema " + latin1("a.proto", PROTO);
        run("produce old --value-format hex -i " + latin1("hex", "0a01e9\n0a03efbfbd\n"))
                .assertSuccess();

        var text = run("consume old -e" + schema);
        var json = run("consume old -e --format json" + schema).assertSuccess();
        var export = Files.writeString(directory.resolve("export"), json);
        run("produce copy --format json -i " + export + schema).assertSuccess();

        assertRefused(text, "Field 's'", "not UTF-8", "--format json", "1 of 2 records");
        assertThat(text.text()).containsOnlyOnce("{\"s\":\"\ufffd\"}");
        assertThat(run("consume copy -e --value-format hex").text())
                .isEqualTo("0a01e9\n0a03efbfbd\n");
    }

    /// The JVM passes such an argument for bytes that are invalid in the locale.
    @ParameterizedTest
    @ValueSource(strings = {"-k K\ufffdln", "-H city=K\ufffdln", "-K \ufffd"})
    void anArgumentThatWasNotDecodedIsRefused(String option) throws IOException {
        assertRefused(run("produce a " + option + " -i " + latin1("line", "a\n")), "locale");
    }

    @Test
    void aSchemaInAnotherEncodingIsRefused() throws IOException {
        var schema =
                latin1(
                        "a.avsc",
                        """
                        {"type": "record", "name": "A", "fields":
                        [{"name": "city", "type": "string", "default": "Köln"}]}
                        """);

        assertRefused(
                run(
                        "produce b --no-schema-prefix --value-schema %s -i %s"
                                .formatted(schema, latin1("empty.json", "{}\n"))),
                "a.avsc",
                "line 2",
                "as UTF-8");
    }

    @Test
    void aCommentOfASchemaMayHaveAnotherEncoding() throws IOException {
        var schema = latin1("comment.proto", "// Größe\r\n/* ä\r\nö */" + PROTO);

        run("produce c --no-schema-prefix --value-schema %s -i %s"
                        .formatted(schema, latin1("empty.json", "{}\n")))
                .assertSuccess();
    }

    @Test
    void aSchemaWhoseLinesEndWithCarriageReturnsIsRefused() throws IOException {
        var schema = latin1("cr.proto", "// A comment\r" + PROTO);

        assertRefused(
                run("consume c -e --no-schema-prefix --value-schema " + schema), "line feeds");
    }

    @Test
    void aStoreTypeInLowerCaseIsNamed() throws IOException {
        var file =
                latin1(
                        "client.properties",
                        "security.protocol=SSL\nssl.truststore.type=pem\nssl.truststore.location="
                                + latin1("ca.pem", ""));

        assertRefused(run("topics list --command-config " + file), "ssl.truststore.type");
    }

    @Test
    void anInvalidTopicOfAFileIsRefusedWithTheRule() throws IOException {
        var file = latin1("apply.json", "{\"topics\": [{\"name\": \"orders \"}]}");

        assertRefused(run("apply " + file), "ASCII");
    }

    @Test
    void aNewPasswordInAnotherEncodingIsRefused() throws IOException {
        var result = run("users add anna --password-file " + latin1("password", "Größe-123\n"));

        assertRefused(result, "as UTF-8");
        assertThat(result.text()).doesNotContain("e-123");
    }

    @Test
    void aFileWithoutReadableCertificatesIsNamed() throws IOException {
        var wide = directory.resolve("wide.pem");
        Files.writeString(wide, "-----BEGIN CERTIFICATE-----\n", UTF_16);

        assertRefused(run("topics list --trust " + wide), "wide.pem", "as UTF-8");
        assertRefused(run("topics list --trust " + latin1("empty.pem", "")), "no certificate");
    }
}

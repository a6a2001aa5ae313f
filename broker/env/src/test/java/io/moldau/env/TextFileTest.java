package io.moldau.env;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class TextFileTest {
    @TempDir Path directory;

    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE", "UTF-32LE", "UTF-32BE"})
    void readsTheEncodingThatAByteOrderMarkNames(String encoding) throws IOException {
        // given
        var file = file("\ufeffbroker.rack=서울\r\nnode.id=7", Charset.forName(encoding));

        // when
        var settings = TextFile.properties(file);

        // then
        assertThat(settings)
                .hasSize(2)
                .containsEntry("broker.rack", "서울")
                .containsEntry("node.id", "7");
        try (var lines = TextFile.lines(file)) {
            assertThat(lines.lines()).containsExactly("broker.rack=서울", "node.id=7");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-16LE", "UTF-16BE", "UTF-32LE", "UTF-32BE"})
    void rejectsAWideEncodingWithoutAByteOrderMark(String encoding) throws IOException {
        // given
        var file = file("ssl.key.password=green\r\n", Charset.forName(encoding));
        var message = file + ", line 1: " + TextFile.ZERO_BYTES;

        // then
        assertThatThrownBy(() -> TextFile.properties(file)).hasMessage(message);
        assertThatThrownBy(() -> TextFile.text(file)).hasMessage(message);
        try (var lines = TextFile.lines(file)) {
            assertThatThrownBy(lines::readLine).hasMessage(message);
        }
        assertThatThrownBy(() -> PemFile.text(file)).hasMessageEndingWith("save it as UTF-8");
    }

    @Test
    void aContinuedValueIsNotAComment() throws IOException {
        // given
        var file = file("broker.rack=a\\\n  #ü\n", StandardCharsets.ISO_8859_1);

        // then
        assertThatThrownBy(() -> TextFile.properties(file))
                .hasMessageContaining("line 2: the encoding of #? is not known");
    }

    @Test
    void reportsTheLineOfTruncatedUtf16() throws IOException {
        // given
        var file = file("node.id=7\nbroker.rack=a", StandardCharsets.UTF_16);
        Files.write(file, new byte[] {'b'}, StandardOpenOption.APPEND);

        // then
        assertThatThrownBy(() -> TextFile.properties(file))
                .hasMessageContaining("line 2: the encoding of broker.rack=a? is not known");
    }

    @ParameterizedTest
    @ValueSource(strings = {"ISO-8859-1", "EUC-KR", "x-windows-949"})
    void aCommentMayBeInAnyEncoding(String encoding) throws IOException {
        // given
        var file =
                file(
                        "# für 한국어\nnode.id=7\n  ! größer\\\nnum.partitions=3\n",
                        Charset.forName(encoding));

        // when
        var settings = TextFile.properties(file);

        // then
        assertThat(settings)
                .hasSize(2)
                .containsEntry("node.id", "7")
                .containsEntry("num.partitions", "3");
    }

    @Test
    void reportsTheLineOfAValueWithUnknownEncoding() throws IOException {
        // given
        var file = file("node.id=7\r\nbroker.rack=Zürich\r\n", StandardCharsets.ISO_8859_1);

        // then
        assertThatThrownBy(() -> TextFile.properties(file))
                .hasMessage(
                        file
                                + ", line 2: the encoding of broker.rack=Z?rich is not known;"
                                + " save the file as UTF-8, or write such characters as \\uXXXX");
    }

    @Test
    void errorDoesNotRevealASecret() throws IOException {
        // given
        var file = file("ssl.key.password=grün\n", StandardCharsets.ISO_8859_1);

        // then
        assertThatThrownBy(() -> TextFile.properties(file))
                .hasMessageContaining("line 1: the encoding of ssl.key.password is")
                .hasMessageNotContaining("gr");
    }

    @Test
    void readsAPasswordWithSpecialCharacters() throws IOException {
        // given
        var file = file("a.password = pä#s:s=w\\\\ö !  \n", StandardCharsets.UTF_8);

        // then
        assertThat(TextFile.properties(file)).containsEntry("a.password", "pä#s:s=w\\ö !  ");
    }

    @Test
    void reportsTheLineOfAMalformedUnicodeEscape() throws IOException {
        // given
        var file = file("# C:\\users\nlog.dir=C:\\users\\kafka\n", StandardCharsets.UTF_8);

        // then
        assertThatThrownBy(() -> TextFile.properties(file))
                .hasMessageContaining(
                        ", line 2: malformed \\u escape in log.dir=C:\\users\\kafka; write \\\\");
    }

    private Path file(String text, Charset charset) throws IOException {
        return Files.write(directory.resolve("server.properties"), text.getBytes(charset));
    }
}

package io.moldau.cli.text;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.text.ControlCharacters;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import org.junit.jupiter.api.Test;

class TerminalEscapesTest {
    @Property(tries = 500)
    void anyBytesBecomeTextWithoutControls(@ForAll byte[] bytes) throws CharacterCodingException {
        var text = escaped(bytes).replaceAll("\r\n|\n|\t", "");

        assertThat(text.chars()).noneMatch(ControlCharacters::contains);
    }

    /// Seven chars, so that a piece ends at each of them.
    @Test
    void longTextWithTabsAndLineBreaksStays() throws CharacterCodingException {
        var text = "ü😀\t\r\n\n".repeat(20_000);

        assertThat(escaped(text.getBytes(UTF_8))).isEqualTo(text);
    }

    private static String escaped(byte[] bytes) throws CharacterCodingException {
        var out = new ByteArrayOutputStream();
        TerminalEscapes.write(ByteBuffer.wrap(bytes), out::writeBytes);
        return UTF_8.newDecoder().decode(ByteBuffer.wrap(out.toByteArray())).toString();
    }
}

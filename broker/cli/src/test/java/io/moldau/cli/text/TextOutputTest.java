package io.moldau.cli.text;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.text.ControlCharacters;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import org.junit.jupiter.api.Test;

class TextOutputTest {
    private final ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    private final TextOutput out =
            new TextOutput(new PrintStream(bytes, true, StandardCharsets.UTF_8));

    private String printed() {
        return bytes.toString(StandardCharsets.UTF_8).replace(ControlCharacters.REPLACEMENT, '?');
    }

    @Test
    void onlyAStyleBecomesAnEscapeSequence() {
        // The low surrogate of U+1F401 is the marker of a style.
        out.println(TextOutput.Style.BOLD.apply("\u001b[1m\ud83d\udc01\n"));

        assertThat(printed()).isEqualTo("\u001b[1m?[1m\ud83d\udc01?\u001b[0m\n");
    }

    @Test
    void everyWayToPrintIsFiltered() {
        var writer = new PrintWriter(out, true, StandardCharsets.UTF_8);

        out.print((Object) "\u001b");
        out.append('\r').append("\u009b").printf(Locale.ROOT, "%s", "\b");
        out.write(7);
        writer.println("\u001b\té");

        assertThat(printed()).isEqualTo("??????\té\n");
    }
}

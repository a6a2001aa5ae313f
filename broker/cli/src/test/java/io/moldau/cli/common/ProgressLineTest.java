package io.moldau.cli.common;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.BufferedOutputStream;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.io.PrintStream;
import org.junit.jupiter.api.Test;

class ProgressLineTest {
    @Test
    void theLineIsErasedBeforeALaterNotice() {
        var screen = new ByteArrayOutputStream();
        var session =
                new CliSession(
                        InputStream.nullInputStream(),
                        new PrintStream(new BufferedOutputStream(screen), false, UTF_8),
                        new PrintStream(screen, true, UTF_8),
                        true);
        var progress = new ProgressLine(session);

        progress.show("1 of 2");
        progress.clear();
        session.err().println("done");

        assertThat(screen.toString(UTF_8)).endsWith("1 of 2\r\u001b[Kdone\n");
    }
}

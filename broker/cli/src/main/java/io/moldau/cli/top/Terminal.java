package io.moldau.cli.top;

import static io.moldau.cli.common.ControllingTerminal.DEVICE;
import static io.moldau.cli.common.ControllingTerminal.stty;

import io.moldau.broker.text.ControlCharacters;
import io.moldau.cli.common.CliException;
import io.moldau.cli.common.CliSession;
import io.moldau.cli.text.TextOutput;
import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.List;

/// The controlling terminal of this process, used as a full-screen display. The POSIX `stty`
/// command disables line buffering and reports the size.
///
/// The terminal is restored on every exit of the process except SIGKILL.
final class Terminal implements AutoCloseable {
    private static final int INPUT_BYTES_MAX = 256;

    /// Switches to the alternate screen, hides the cursor and disables line wrapping.
    private static final String ENTER_SCREEN = "\u001b[?1049h\u001b[?25l\u001b[?7l";

    private static final String LEAVE_SCREEN = "\u001b[?7h\u001b[?25h\u001b[?1049l";

    /// Begins a synchronized update. Terminals that do not support it ignore it.
    private static final String BEGIN_FRAME = "\u001b[?2026h\u001b[H";

    private static final String END_FRAME = "\u001b[J\u001b[?2026l";
    private static final String END_OF_LINE = "\u001b[K";

    private final CliSession session;
    private final InputStream input;
    private final String savedSettings;
    private final Thread hook = new Thread(this::restore, "restore-terminal");
    private List<ScreenLine> shown = List.of();
    private boolean closed;

    private Terminal(CliSession session, InputStream input, String savedSettings) {
        this.session = session;
        this.input = input;
        this.savedSettings = savedSettings;
    }

    /// @throws CliException there is no terminal, or `stty` fails
    static Terminal open(CliSession session) throws InterruptedException {
        try {
            var terminal = new Terminal(session, new FileInputStream(DEVICE), stty("-g"));
            Runtime.getRuntime().addShutdownHook(terminal.hook);
            // Disable Ctrl-Z, which would return to the shell on the alternate screen.
            stty("-icanon", "-echo", "min", "1", "time", "0", "susp", "undef");
            terminal.write(ENTER_SCREEN);
            return terminal;
        } catch (IOException unusable) {
            throw CliException.failure(
                    "Cannot use this terminal (%s); use --once to print the output once."
                            .formatted(unusable.getMessage()));
        }
    }

    TerminalSize size() throws IOException, InterruptedException {
        var numbers = stty("size").split(" ", -1);
        var size = new TerminalSize(Integer.parseInt(numbers[0]), Integer.parseInt(numbers[1]));
        // Serial lines report a size of zero.
        return size.rows() == 0 || size.columns() == 0 ? new TerminalSize(24, 80) : size;
    }

    /// Blocks until keys are pressed.
    ///
    /// @throws IOException the terminal was closed
    List<KeyPress> read() throws IOException {
        var bytes = new byte[INPUT_BYTES_MAX];
        int length = input.read(bytes);
        if (length < 0) {
            throw new EOFException("no terminal");
        }
        return KeyPress.parse(bytes, length);
    }

    /// Overwrites the screen without clearing it first, which avoids flicker.
    synchronized void show(List<ScreenLine> lines) {
        if (closed || lines.equals(shown)) {
            return;
        }
        shown = List.copyOf(lines);
        var frame = new ByteArrayOutputStream();
        var controls = new PrintStream(frame, false, StandardCharsets.UTF_8);
        var text = new TextOutput(controls);
        controls.print(BEGIN_FRAME);
        for (int i = 0; i < lines.size(); i++) {
            controls.print(i == 0 ? "" : "\r\n");
            text.print(ControlCharacters.replace(styled(lines.get(i))));
            controls.print(END_OF_LINE);
        }
        controls.print(END_FRAME);
        write(frame.toString(StandardCharsets.UTF_8));
    }

    private String styled(ScreenLine line) {
        return switch (line.style()) {
            case PLAIN -> line.text();
            case HEADER -> session.bold(line.text());
            case DIM -> session.dim(line.text());
            case ALARM -> session.red(line.text());
            case SELECTED -> TextOutput.Style.REVERSE.apply(line.text());
        };
    }

    private void write(String text) {
        session.rawOut().print(text);
        session.rawOut().flush();
    }

    private synchronized void restore() {
        if (closed) {
            return;
        }
        closed = true;
        write(LEAVE_SCREEN);
        try {
            stty(savedSettings);
        } catch (IOException failure) {
            session.err().println("moldau: The terminal could not be restored: try stty sane.");
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    @Override
    public void close() {
        restore();
    }
}

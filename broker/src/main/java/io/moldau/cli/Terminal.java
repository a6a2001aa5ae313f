package io.moldau.cli;

import io.moldau.cli.text.ControlCharacters;
import io.moldau.cli.text.TextOutput;
import io.moldau.cli.top.Key;
import io.moldau.cli.top.Line;
import io.moldau.cli.top.Size;
import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.File;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/// The controlling terminal of this process, used as a full-screen display. The POSIX `stty`
/// command disables line buffering and reports the size.
///
/// The terminal is restored on every exit of the process except SIGKILL.
final class Terminal implements AutoCloseable {
    private static final File DEVICE = new File("/dev/tty");
    private static final int TYPED_MAX = 256;

    /// Switches to the alternate screen, hides the cursor and disables line wrapping.
    private static final String ENTER = "\u001b[?1049h\u001b[?25l\u001b[?7l";

    private static final String LEAVE = "\u001b[?7h\u001b[?25h\u001b[?1049l";

    /// Begins a synchronized update. Terminals that do not support it ignore it.
    private static final String BEGIN = "\u001b[?2026h\u001b[H";

    private static final String END = "\u001b[J\u001b[?2026l";
    private static final String END_OF_LINE = "\u001b[K";

    private final Session session;
    private final InputStream typed;
    private final String settings;
    private final Thread hook = new Thread(this::restore, "restore-terminal");
    private List<Line> shown = List.of();
    private boolean closed;

    private Terminal(Session session, InputStream typed, String settings) {
        this.session = session;
        this.typed = typed;
        this.settings = settings;
    }

    /// @throws CliException there is no terminal, or `stty` fails
    static Terminal open(Session session) throws InterruptedException {
        try {
            var terminal = new Terminal(session, new FileInputStream(DEVICE), stty("-g"));
            Runtime.getRuntime().addShutdownHook(terminal.hook);
            // Disable Ctrl-Z, which would return to the shell on the alternate screen.
            stty("-icanon", "-echo", "min", "1", "time", "0", "susp", "undef");
            terminal.write(ENTER);
            return terminal;
        } catch (IOException unusable) {
            throw CliException.failure(
                    "Cannot use this terminal (%s); use --once to print the output once."
                            .formatted(unusable.getMessage()));
        }
    }

    private static String stty(String... arguments) throws IOException, InterruptedException {
        var line = new ArrayList<>(List.of("stty"));
        line.addAll(List.of(arguments));
        var process =
                new ProcessBuilder(line).redirectInput(DEVICE).redirectErrorStream(true).start();
        var said = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        if (process.waitFor() != 0) {
            throw new IOException(said.strip());
        }
        return said.strip();
    }

    Size size() throws IOException, InterruptedException {
        var numbers = stty("size").split(" ", -1);
        var size = new Size(Integer.parseInt(numbers[0]), Integer.parseInt(numbers[1]));
        // Serial lines report a size of zero.
        return size.rows() == 0 || size.columns() == 0 ? new Size(24, 80) : size;
    }

    /// Blocks until keys are pressed.
    ///
    /// @throws IOException the terminal was closed
    List<Key> read() throws IOException {
        var bytes = new byte[TYPED_MAX];
        int length = typed.read(bytes);
        if (length < 0) {
            throw new EOFException("no terminal");
        }
        return Key.parse(bytes, length);
    }

    /// Overwrites the screen without clearing it first, which avoids flicker.
    synchronized void show(List<Line> lines) {
        if (closed || lines.equals(shown)) {
            return;
        }
        shown = List.copyOf(lines);
        var page = new ByteArrayOutputStream();
        var controls = new PrintStream(page, false, StandardCharsets.UTF_8);
        var text = new TextOutput(controls);
        controls.print(BEGIN);
        for (int i = 0; i < lines.size(); i++) {
            controls.print(i == 0 ? "" : "\r\n");
            text.print(ControlCharacters.replace(dressed(lines.get(i))));
            controls.print(END_OF_LINE);
        }
        controls.print(END);
        write(page.toString(StandardCharsets.UTF_8));
    }

    private String dressed(Line line) {
        return switch (line.style()) {
            case PLAIN -> line.text();
            case HEAD -> session.bold(line.text());
            case DIM -> session.dim(line.text());
            case ALARM -> session.red(line.text());
            case CHOSEN -> TextOutput.Style.REVERSE.apply(line.text());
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
        write(LEAVE);
        try {
            stty(settings);
        } catch (IOException gone) {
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

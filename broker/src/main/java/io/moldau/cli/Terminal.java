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

/// The terminal that this process was started in, with one page on it that is drawn over and over.
/// `stty`, which every system has, makes it give each key at once, and tells its size.
///
/// However the process ends, but by SIGKILL, the terminal is then as it was before.
final class Terminal implements AutoCloseable {
    private static final File DEVICE = new File("/dev/tty");
    private static final int TYPED_MAX = 256;

    /// Another screen than the shell's, no cursor, and long lines are cut.
    private static final String ENTER = "\u001b[?1049h\u001b[?25l\u001b[?7l";

    private static final String LEAVE = "\u001b[?7h\u001b[?25h\u001b[?1049l";

    /// Terminals that know it show all that is between in one go; the others ignore it.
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

    /// @throws CliException there is no terminal, or it cannot be asked
    static Terminal open(Session session) throws InterruptedException {
        try {
            var terminal = new Terminal(session, new FileInputStream(DEVICE), stty("-g"));
            Runtime.getRuntime().addShutdownHook(terminal.hook);
            // Stopped by Ctrl-Z, it would leave the shell with this page.
            stty("-icanon", "-echo", "min", "1", "time", "0", "susp", "undef");
            terminal.write(ENTER);
            return terminal;
        } catch (IOException unusable) {
            throw CliException.failure(
                    "This terminal cannot be used (%s): --once prints one page."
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
        // Serial lines do not know theirs.
        return size.rows() == 0 || size.columns() == 0 ? new Size(24, 80) : size;
    }

    /// Waits for keys.
    ///
    /// @throws IOException the terminal is gone
    List<Key> read() throws IOException {
        var bytes = new byte[TYPED_MAX];
        int length = typed.read(bytes);
        if (length < 0) {
            throw new EOFException("no terminal");
        }
        return Key.parse(bytes, length);
    }

    /// Draws over what is there, without wiping it first: nothing flickers.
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

package io.moldau.cli.common;

import io.moldau.cli.text.TextOutput;
import io.moldau.cli.text.TextOutput.Style;
import io.moldau.env.Environment;
import java.io.BufferedOutputStream;
import java.io.FileDescriptor;
import java.io.FileInputStream;
import java.io.FileOutputStream;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;

/// The standard streams of one command, and whether its output is a terminal.
///
/// Text is UTF-8 regardless of the locale, and is printed to [#out()] and [#err()], which replace
/// control characters.
///
/// @param rawOut standard output for records, which pass unchanged, and for Moldau's own escape
///   sequences
/// @param terminal whether standard output is a terminal
/// @param target what standard output is connected to
public record CliSession(
        InputStream in,
        PrintStream rawOut,
        PrintStream err,
        boolean terminal,
        OutputTarget target) {
    private static final int BUFFER_BYTES = 1 << 16;

    public CliSession {
        err = new TextOutput(err);
    }

    public CliSession(InputStream in, PrintStream out, PrintStream err, boolean terminal) {
        this(in, out, err, terminal, OutputTarget.DIRECT);
    }

    public TextOutput out() {
        return new TextOutput(rawOut);
    }

    /// Returns this session for a command whose standard output must have only its result.
    public CliSession withoutTerminal() {
        return new CliSession(in, rawOut, err, false, target);
    }

    /// Returns a session with the standard streams of this process.
    public static CliSession ofProcess() {
        boolean terminal = Boolean.getBoolean("moldau.terminal"); // Set by the launcher script.
        return new CliSession(
                new FileInputStream(FileDescriptor.in),
                stream(FileDescriptor.out, terminal),
                stream(FileDescriptor.err, true),
                terminal,
                ProcessOutput.find());
    }

    /// Flushes standard output, and returns true if some of it was lost. A reading process that
    /// closes its pipe has chosen that.
    public boolean hasIncompleteOutput() {
        return rawOut.checkError() && !target.isAbandoned();
    }

    public static CliException incompleteOutput() {
        return CliException.failure(
                "Cannot write to standard output, so the output is incomplete. Check that it is open and that its disk has space.");
    }

    private static PrintStream stream(FileDescriptor descriptor, boolean autoFlush) {
        return new PrintStream(
                new BufferedOutputStream(new FileOutputStream(descriptor), BUFFER_BYTES),
                autoFlush,
                StandardCharsets.UTF_8);
    }

    public String bold(String text) {
        return styled(Style.BOLD, text);
    }

    public String dim(String text) {
        return styled(Style.DIM, text);
    }

    public String red(String text) {
        return styled(Style.RED, text);
    }

    public String green(String text) {
        return styled(Style.GREEN, text);
    }

    public String yellow(String text) {
        return styled(Style.YELLOW, text);
    }

    private String styled(Style style, String text) {
        return terminal && !Environment.ofProcess().has("NO_COLOR") ? style.apply(text) : text;
    }
}

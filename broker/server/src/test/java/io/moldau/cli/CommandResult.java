package io.moldau.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.cli.common.CliSession;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.io.PrintStream;

/// The result of a `moldau` command that ran in the test's process.
///
/// @param text the standard output and the standard error
public record CommandResult(String line, int status, String text) {
    /// Runs a command whose arguments are separated by single spaces.
    public static CommandResult of(String line) {
        return of(line, InputStream.nullInputStream());
    }

    /// Like [#of(String)], with a standard input.
    public static CommandResult of(String line, InputStream in) {
        var bytes = new ByteArrayOutputStream();
        var out = new PrintStream(bytes, true, UTF_8);
        var session = new CliSession(in, out, out, false);
        int status = Main.run(session, line.split(" ", -1));
        return new CommandResult(line, status, bytes.toString(UTF_8));
    }

    /// Asserts that the command succeeded, and returns its output.
    public String assertSuccess() {
        assertThat(status).as("%s: %s", line, text).isZero();
        return text;
    }
}

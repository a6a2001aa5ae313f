package io.moldau.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.cli.common.CliSession;
import io.moldau.cli.common.ExitStatus;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.io.PrintStream;
import java.util.List;
import java.util.stream.Stream;

/// Runs `moldau` commands against one cluster, in the test's process. The arguments of a `line` are
/// separated by single spaces. All methods except [#status] assert that the command succeeds.
public record TestCommands(String bootstrap) {
    /// Returns the standard output.
    public String output(String... arguments) {
        return outputOf(
                Stream.concat(Stream.of(arguments), Stream.of("-b", bootstrap))
                        .toArray(String[]::new));
    }

    /// Returns the lines of the standard output.
    public List<String> run(String line) {
        return output(line.split(" ", -1)).lines().toList();
    }

    public void run(CliSession session, String line) {
        assertThat(status(session, line)).as(line).isEqualTo(ExitStatus.OK);
        session.out().flush();
    }

    public int status(CliSession session, String line) {
        return Main.run(session, (line + " -b " + bootstrap).split(" ", -1));
    }

    /// Like [#output], without adding an address.
    public static String outputOf(String... arguments) {
        var out = new ByteArrayOutputStream();
        var session =
                new CliSession(InputStream.nullInputStream(), printingTo(out), System.err, false);
        assertThat(Main.run(session, arguments))
                .as(String.join(" ", arguments))
                .isEqualTo(ExitStatus.OK);
        session.out().flush();
        return out.toString(UTF_8);
    }

    public static PrintStream printingTo(ByteArrayOutputStream out) {
        return new PrintStream(out, false, UTF_8);
    }
}

package io.moldau.cli.dev.cluster;

import io.moldau.cli.common.CliException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/// An action that is reverted by [#close()], or when this process exits, even by SIGKILL.
///
/// A shell performs the action, waits until its standard input closes, and then reverts it.
public final class RevertOnExit implements AutoCloseable {
    /// Where it exists, it lets the shell survive a signal for the whole process group.
    private static final Path SETSID = Path.of("/usr/bin/setsid");

    private final Process shell;

    private RevertOnExit(Process shell) {
        this.shell = shell;
    }

    /// Sends SIGSTOP to a process; reverting sends SIGCONT.
    public static RevertOnExit pause(long pid) {
        return start("kill -STOP \"$0\"", "kill -CONT \"$0\"", Long.toString(pid));
    }

    /// Deletes a directory when reverted. The second attempt is for nodes that were still writing.
    public static RevertOnExit delete(String directory) {
        return start("true", "rm -rf \"$0\" || { sleep 1; rm -rf \"$0\"; }", directory);
    }

    private static RevertOnExit start(String action, String revert, String argument) {
        var script =
                "trap '' INT TERM HUP PIPE; %s || exit; echo; read -r line; %s"
                        .formatted(action, revert);
        var command = new ArrayList<>(List.of("/bin/sh", "-c", script, argument));
        if (Files.isExecutable(SETSID)) {
            command.addFirst(SETSID.toString());
        }
        try {
            var shell =
                    new ProcessBuilder(command)
                            .redirectError(ProcessBuilder.Redirect.DISCARD)
                            .start();
            if (shell.getInputStream().read() < 0) {
                throw CliException.failure(
                        "The command %s failed for %s.".formatted(action, argument));
            }
            return new RevertOnExit(shell);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /// Reverts the action, and returns when that is complete.
    @Override
    public void close() {
        try {
            shell.getOutputStream().close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        shell.onExit().join();
    }
}

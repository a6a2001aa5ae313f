package io.moldau.chaos.fault;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.moldau.cli.Main;
import io.moldau.cli.common.CliSession;
import io.moldau.cli.common.ExitStatus;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.io.PrintStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;

/// Runs `moldau nodes` in this process.
///
/// @param clientSettings the settings of an admin client, including `bootstrap.servers`
record NodesCommandRunner(Map<String, Object> clientSettings) {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    /// Returns the last line of the command's output if it fails.
    Optional<String> run(String subcommand, int... nodeIds) throws InterruptedException {
        var line = new ArrayList<>(List.of("nodes", subcommand));
        for (int id : nodeIds) {
            line.add(Integer.toString(id));
        }
        line.addAll(List.of("-b", String.valueOf(clientSettings.get("bootstrap.servers"))));
        clientSettings.forEach((name, value) -> line.addAll(List.of("-X", name + "=" + value)));
        var output = new ByteArrayOutputStream();
        var stream = new PrintStream(output, true, UTF_8);
        var session = new CliSession(InputStream.nullInputStream(), stream, stream, false);
        var status = new AtomicInteger(ExitStatus.FAILURE);
        var command =
                Thread.ofVirtual()
                        .name("nodes-command")
                        .start(() -> status.set(Main.run(session, line.toArray(String[]::new))));
        boolean isInTime = command.join(TIMEOUT);
        var lastLine = output.toString(UTF_8).lines().reduce("", (_, next) -> next);
        if (!isInTime) {
            command.interrupt();
            command.join();
            return Optional.of("timed out: " + lastLine);
        }
        return status.get() == ExitStatus.OK ? Optional.empty() : Optional.of(lastLine);
    }
}

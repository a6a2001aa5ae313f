package io.moldau.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.app.BrokerNode;
import io.moldau.broker.app.InProcessNodes;
import io.moldau.cli.common.CliSession;
import io.moldau.cli.common.ExitStatus;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/// Starts a node in this process and runs `moldau` commands against it.
public final class CliFixture implements AutoCloseable {
    private final BrokerNode node;

    /// @param directory the node's data directory
    public CliFixture(Path directory) {
        node =
                InProcessNodes.startNode(
                        Map.of(
                                "log.dir",
                                directory.toString(),
                                "group.initial.rebalance.delay.ms",
                                "0"));
    }

    public String address() {
        return "127.0.0.1:" + node.listeners().getFirst().port();
    }

    /// Runs a command, asserts that it succeeds, and returns its output lines.
    public List<String> run(String line) {
        var out = new ByteArrayOutputStream();
        run(
                new CliSession(InputStream.nullInputStream(), printingTo(out), System.err, false),
                line);
        return out.toString(StandardCharsets.UTF_8).lines().toList();
    }

    public void run(CliSession session, String line) {
        assertThat(status(session, line)).as(line).isEqualTo(ExitStatus.OK);
        session.out().flush();
    }

    public int status(CliSession session, String line) {
        return Main.run(session, (line + " -b " + address()).split(" ", -1));
    }

    public static PrintStream printingTo(ByteArrayOutputStream out) {
        return new PrintStream(out, false, StandardCharsets.UTF_8);
    }

    @Override
    public void close() {
        node.close();
    }
}

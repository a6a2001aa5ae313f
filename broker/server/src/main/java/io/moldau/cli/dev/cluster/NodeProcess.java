package io.moldau.cli.dev.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.moldau.cli.common.CliException;
import io.moldau.cli.dev.fault.FaultRules;
import io.moldau.cli.dev.fault.RequestSummary;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.apache.kafka.common.protocol.ApiKeys;
import org.jspecify.annotations.Nullable;

/// A node in a child process, which runs [TestNodeMain]. That class describes the messages.
final class NodeProcess implements TestNode {
    private static final long STOP_TIMEOUT_S = 60;

    private final Process process;
    private final PrintStream input;
    private final FaultRules rules;
    private final Consumer<String> log;
    private final CompletableFuture<Void> started = new CompletableFuture<>();
    private final Queue<CompletableFuture<NodeProgress>> progressRequests =
            new ConcurrentLinkedQueue<>();

    private volatile boolean isExitExpected;
    private volatile @Nullable String failure;
    private volatile @Nullable RevertOnExit pause;

    /// Starts the process without waiting for it.
    ///
    /// @param log receives each line of the node's log
    NodeProcess(NodeSpec spec, FaultRules rules, Consumer<String> log) {
        this.rules = rules;
        this.log = log;
        var command = new ArrayList<>(LaunchCommand.ofThisProcess());
        command.add(TestNodeMain.ARGUMENT);
        try {
            process = new ProcessBuilder(command).start();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        input = new PrintStream(process.getOutputStream(), true, UTF_8);
        Thread.ofPlatform()
                .daemon()
                .name("node-log")
                .start(() -> read(process.errorReader(UTF_8), log));
        Thread.ofPlatform()
                .daemon()
                .name("node-messages")
                .start(() -> {
                    input.println(spec.toMessage().encode());
                    read(process.inputReader(UTF_8), this::onMessage);
                    onExit(process.onExit().join().exitValue());
                });
    }

    private void read(BufferedReader stream, Consumer<String> lines) {
        try (stream) {
            stream.lines().forEach(lines);
        } catch (IOException | UncheckedIOException e) {
            log.accept("cannot read the output: " + e.getMessage());
        }
    }

    private void onMessage(String line) {
        if (!line.startsWith(TestNodeMain.MESSAGE_PREFIX)) {
            log.accept(line); // The JVM itself can write to standard output.
            return;
        }
        var message = Parameters.decode(line);
        switch (message.text("type")) {
            case "started" -> started.complete(null);
            case "request" -> {
                var request =
                        new RequestSummary(
                                ApiKeys.valueOf(message.text("api")),
                                message.text("clientId"),
                                message.all("topic"));
                input.println(rules.apply(request).encode());
            }
            case "progress" ->
                    progressRequests
                            .remove()
                            .complete(
                                    new NodeProgress(
                                            Long.parseLong(message.text("appliedIndex")),
                                            Boolean.parseBoolean(message.text("ready"))));
            case "failed" ->
                    fail(new CliException(message.number("status", 0), message.text("reason")));
            default -> throw new IllegalStateException("unknown message from a node: " + line);
        }
    }

    private void onExit(int status) {
        var exit =
                CliException.failure("The node's process exited with status %s.".formatted(status));
        if (!isExitExpected && failure == null) {
            failure = exit.getMessage();
        }
        started.completeExceptionally(exit);
        progressRequests.forEach(request -> request.completeExceptionally(exit));
    }

    private void fail(CliException reason) {
        failure = reason.getMessage();
        started.completeExceptionally(reason);
    }

    @Override
    public CompletableFuture<?> started() {
        return started;
    }

    @Override
    public CompletableFuture<NodeProgress> progress() {
        var progress = new CompletableFuture<NodeProgress>();
        progressRequests.add(progress);
        input.println(TestNodeMain.PROGRESS_REQUEST);
        return progress;
    }

    @Override
    public Optional<String> failure() {
        return Optional.ofNullable(failure);
    }

    boolean isAlive() {
        return process.isAlive();
    }

    boolean isPaused() {
        return pause != null;
    }

    synchronized void pause() {
        if (pause == null) {
            pause = RevertOnExit.pause(process.pid());
        }
    }

    synchronized void resume() {
        var paused = pause;
        if (paused != null) {
            pause = null;
            paused.close();
        }
    }

    /// Sends SIGTERM, which starts a controlled shutdown, and waits until the process has exited.
    void stop() {
        isExitExpected = true;
        resume();
        // Process.destroy would close standard input, which ends the node at once.
        process.toHandle().destroy();
        process.onExit().completeOnTimeout(process, STOP_TIMEOUT_S, TimeUnit.SECONDS).join();
        kill();
    }

    @Override
    public void kill() {
        isExitExpected = true;
        process.toHandle().destroyForcibly();
        process.onExit().join();
        resume();
    }
}

package io.moldau.chaos.clients;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.TimeUnit;

/// Runs a driver program, written in any language, and exchanges commands and events with it.
final class DriverProcess implements ClientProcess {
    private static final int RESPONSE_TIMEOUT_S = 120;
    private static final int EXIT_TIMEOUT_S = 10;

    private final Process process;
    private final MemberHistory history;
    private final BlockingQueue<String[]> responses = new ArrayBlockingQueue<>(100);
    private final Path stderrFile;

    DriverProcess(
            String name,
            List<String> commandLine,
            Map<String, String> environment,
            Path stderrFile) {
        this.stderrFile = stderrFile;
        history = new MemberHistory(name);
        try {
            Files.createDirectories(stderrFile.getParent());
            var builder = new ProcessBuilder(commandLine).redirectError(stderrFile.toFile());
            builder.environment().putAll(environment);
            process = builder.start();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        Thread.ofPlatform().daemon().name(name).start(this::readOutput);
    }

    private void readOutput() {
        try (var lines =
                new BufferedReader(
                        new InputStreamReader(process.getInputStream(), StandardCharsets.UTF_8))) {
            for (var line = lines.readLine(); line != null; line = lines.readLine()) {
                var fields = line.split("\t", -1);
                switch (fields[0]) {
                    case "produced", "cannot", "left" -> responses.add(fields);
                    case "failed" -> {
                        history.onEvent(fields);
                        responses.add(fields);
                    }
                    case "assigned", "revoked", "record", "committed", "log" ->
                            history.onEvent(fields);
                    default -> System.err.println(line); // For example, JVM warnings.
                }
            }
        } catch (IOException e) {
            responses.add(
                    new String[] {"failed", "0", "cannot read the output: " + e.getMessage()});
        }
        responses.offer(new String[] {"failed", "0", "the driver exited, see " + stderrFile});
    }

    private void sendCommand(String line) {
        try {
            var commands = process.getOutputStream();
            commands.write((line + "\n").getBytes(StandardCharsets.UTF_8));
            commands.flush();
        } catch (IOException e) {
            throw new UncheckedIOException("the driver exited, see " + stderrFile, e);
        }
    }

    private String[] awaitResponse() {
        try {
            var response = responses.poll(RESPONSE_TIMEOUT_S, TimeUnit.SECONDS);
            return response == null
                    ? new String[] {
                        "failed", "0", "timed out waiting for a response, see " + stderrFile
                    }
                    : response;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(e);
        }
    }

    @Override
    public Outcome produce(String topic, String codec, long from, int count) {
        sendCommand("produce %s %s %s %s".formatted(topic, codec, from, count));
        return awaitOutcome();
    }

    @Override
    public Outcome transact(String topic, String group) {
        sendCommand("transact %s %s".formatted(topic, group));
        return awaitOutcome();
    }

    private Outcome awaitOutcome() {
        var response = awaitResponse();
        return switch (response[0]) {
            case "produced" -> new Outcome.Done();
            case "cannot" -> new Outcome.Unsupported(response[2]);
            default -> new Outcome.Failed(response[2]);
        };
    }

    @Override
    public void join(String group, List<String> topics) {
        sendCommand("join %s %s".formatted(group, String.join(",", topics)));
    }

    @Override
    public void leave() {
        sendCommand("leave");
        var response = awaitResponse();
        if (!response[0].equals("left")) {
            throw new IllegalStateException(history + " failed to leave the group: " + response[2]);
        }
    }

    @Override
    public void kill() {
        process.destroyForcibly();
    }

    @Override
    public MemberHistory history() {
        return history;
    }

    @Override
    public void close() {
        try {
            process.getOutputStream().close();
            if (!process.waitFor(EXIT_TIMEOUT_S, TimeUnit.SECONDS)) {
                process.destroyForcibly();
            }
        } catch (IOException e) {
            process.destroyForcibly(); // Its standard input is already closed, so it is exiting.
        } catch (InterruptedException e) {
            process.destroyForcibly();
            Thread.currentThread().interrupt();
        }
    }
}

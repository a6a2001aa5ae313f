package io.moldau.chaos.run;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/// A cluster that the harness did not start. Its nodes are controlled by shell commands that the
/// user provides.
public final class ExternalCluster implements ClusterControl {
    private static final Duration COMMAND_TIMEOUT = Duration.ofMinutes(3);

    private final String bootstrap;
    private final List<Integer> ids;
    private final Map<Action, String> commands;

    /// The actions that can be performed on a node.
    public enum Action {
        KILL,
        STOP,
        START,
        PAUSE,
        RESUME
    }

    /// @param commands the shell command for each supported action; `{id}` is replaced with the
    ///   node id
    public ExternalCluster(String bootstrap, List<Integer> ids, Map<Action, String> commands) {
        this.bootstrap = bootstrap;
        this.ids = ids.stream().sorted().toList();
        this.commands = Map.copyOf(commands);
    }

    public boolean supports(Action action) {
        return commands.containsKey(action);
    }

    private void run(Action action, int id) {
        var line =
                Optional.ofNullable(commands.get(action))
                        .orElseThrow(() ->
                                new IllegalStateException("no command is configured for " + action))
                        .replace("{id}", Integer.toString(id));
        try {
            var process =
                    new ProcessBuilder("sh", "-c", line)
                            .redirectErrorStream(true)
                            .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                            .start();
            process.getOutputStream().close();
            if (!process.waitFor(COMMAND_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)) {
                process.destroyForcibly();
                throw new IllegalStateException("'%s' timed out".formatted(line));
            }
            if (process.exitValue() != 0) {
                throw new IllegalStateException(
                        "'%s' exited with status %s".formatted(line, process.exitValue()));
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(
                    "interrupted while waiting for '%s'".formatted(line), e);
        }
    }

    @Override
    public List<Integer> ids() {
        return ids;
    }

    @Override
    public String bootstrap() {
        return bootstrap;
    }

    @Override
    public void kill(int id) {
        run(Action.KILL, id);
    }

    @Override
    public void stop(int id) {
        run(Action.STOP, id);
    }

    @Override
    public void start(int id) {
        run(Action.START, id);
    }

    @Override
    public void pause(int id) {
        run(Action.PAUSE, id);
    }

    @Override
    public void resume(int id) {
        run(Action.RESUME, id);
    }

    @Override
    public void close() {
        // An external cluster is left running.
    }
}

package io.moldau.chaos.run;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/// Kills the nodes of a run if this process ends without stopping them, as after SIGKILL. Otherwise
/// they would keep running, or stay paused, and keep a [SmallDisk] mounted.
///
/// A shell receives the ids of the running processes after each change, and kills the last ones
/// when its input ends. Thread-safe.
public final class OrphanKiller implements AutoCloseable {
    private static final String SCRIPT =
            "while read -r line; do pids=$line; done; [ -z \"$pids\" ] || kill -s $signal $pids";

    private final Process shell;
    private final Set<Long> pids = new HashSet<>();
    private boolean isClosed;

    public OrphanKiller() {
        this("KILL");
    }

    /// For processes that stop their own children first.
    public static OrphanKiller withSigterm() {
        return new OrphanKiller("TERM");
    }

    private OrphanKiller(String signal) {
        var command = new ArrayList<>(Sessions.prefix());
        command.addAll(List.of("sh", "-c", "pids=; signal=%s; %s".formatted(signal, SCRIPT)));
        try {
            shell = new ProcessBuilder(command).start();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /// @param process a child of this process
    public void watch(Process process) {
        update(() -> pids.add(process.pid()));
        var _ = process.onExit().thenRun(() -> update(() -> pids.remove(process.pid())));
    }

    private synchronized void update(Runnable change) {
        change.run();
        if (isClosed) {
            return;
        }
        try {
            var input = shell.outputWriter();
            input.write(pids.stream().map(String::valueOf).collect(Collectors.joining(" ")) + "\n");
            input.flush();
        } catch (IOException e) {
            throw new UncheckedIOException("the process that watches the nodes has exited", e);
        }
    }

    /// Kills the processes that are still running.
    @Override
    public synchronized void close() {
        isClosed = true;
        try {
            shell.outputWriter().close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}

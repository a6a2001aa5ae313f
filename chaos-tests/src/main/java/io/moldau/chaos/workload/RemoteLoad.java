package io.moldau.chaos.workload;

import io.moldau.chaos.history.Notes;
import io.moldau.chaos.history.Operation.Stage;
import io.moldau.chaos.history.Value;
import java.time.Duration;
import java.util.Random;

/// A thread that drives a [RemoteClient], and replaces it after a crash or an operation with an
/// unknown outcome.
abstract class RemoteLoad extends ClientThread {
    private static final Duration RETRY = Duration.ofMillis(500);
    private static final Duration PATIENCE =
            Duration.ofMillis(ClientSettings.DELIVERY_TIMEOUT_MS + 15_000);

    private final Scene scene;
    private final String library;
    private final Random random;
    private int process;
    private volatile RemoteClient client;

    RemoteLoad(Scene scene, String library, String name, Random random) {
        super(name);
        this.scene = scene;
        this.library = library;
        this.random = random;
    }

    /// Starts the thread with a client that is already running.
    void start(RemoteClient first) {
        client = first;
        process = scene.history().newProcess();
        start(this::run);
    }

    /// Runs one operation.
    ///
    /// @return false if its outcome is unknown; the process number must then not be used again
    abstract boolean step(RemoteClient client);

    private void run() {
        while (!isStopping()) {
            if (takeCrash()) {
                crash(process);
            } else if (!step(client)) {
                process = scene.history().newProcess();
                replace();
            }
        }
        client.close();
    }

    private void crash(int crashed) {
        scene.history().invoke(crashed, "crash", new Value.None());
        replace();
        scene.history().complete(crashed, Stage.INFO, "crash", new Value.None(), Notes.NONE);
        process = scene.history().newProcess();
        onReplaced();
    }

    /// Starts a new client process. The library is known to be installed, so a failure is
    /// transient, for example on an overloaded machine, and is retried.
    private void replace() {
        client.close();
        var next = RemoteClient.start(scene.plan(), library, name());
        while (next.isEmpty() && !isStopping()) {
            Threads.pause(RETRY);
            next = RemoteClient.start(scene.plan(), library, name());
        }
        next.ifPresent(started -> client = started);
    }

    /// Called after a crashed client was replaced. The new client has none of the previous state,
    /// such as its assignment.
    void onReplaced() {}

    final Scene scene() {
        return scene;
    }

    final Random random() {
        return random;
    }

    final int process() {
        return process;
    }

    /// Stops the thread, and kills the client if it hangs.
    @Override
    public final void close() {
        stop();
        if (!Threads.join(thread(), PATIENCE)) {
            client.kill();
            Threads.join(thread());
        }
    }
}

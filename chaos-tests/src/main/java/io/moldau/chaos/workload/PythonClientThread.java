package io.moldau.chaos.workload;

import io.moldau.chaos.history.Operation.Stage;
import io.moldau.chaos.history.OperationValue;
import java.time.Duration;
import java.util.Random;

/// A thread that drives a [PythonClientProcess], and replaces it after a crash or an operation with
/// an unknown outcome.
abstract class PythonClientThread extends ClientThread {
    private static final Duration RETRY_BACKOFF = Duration.ofMillis(500);
    private static final Duration CLOSE_TIMEOUT =
            Duration.ofMillis(ClientSettings.DELIVERY_TIMEOUT_MS + 15_000);

    private final WorkloadContext context;
    private final String library;
    private final Random random;
    private int process;
    private long records;
    private volatile PythonClientProcess client;

    PythonClientThread(WorkloadContext context, String library, String name, Random random) {
        super(name);
        this.context = context;
        this.library = library;
        this.random = random;
    }

    /// Starts the thread with a client that is already running.
    void start(PythonClientProcess first) {
        client = first;
        process = context.history().newProcess();
        start(this::run);
    }

    /// Runs one operation.
    ///
    /// @return false if its outcome is unknown; the process number must then not be used again
    abstract boolean runOperation(PythonClientProcess client);

    private void run() {
        while (!isStopping()) {
            if (consumeCrashRequest()) {
                crashClient();
            } else if (!runOperation(client)) {
                process = context.history().newProcess();
                replace();
            }
        }
        client.close();
        context.history().comment("%s: %s records".formatted(name(), records));
    }

    /// Counts acknowledged or polled records. The history does not say which process is this
    /// client.
    final void count(int more) {
        records += more;
    }

    private void crashClient() {
        context.history().invoke(process, "crash", new OperationValue.None());
        replace();
        complete(Stage.INFO, "crash", new OperationValue.None(), "");
        process = context.history().newProcess();
        onReplaced();
    }

    /// Starts a new client process. The library is known to be installed, so a failure is
    /// transient, for example on an overloaded machine, and is retried.
    private void replace() {
        client.close();
        var next = PythonClientProcess.start(context.config(), library, name());
        while (next.isEmpty() && !isStopping()) {
            Threads.pause(RETRY_BACKOFF);
            next = PythonClientProcess.start(context.config(), library, name());
        }
        next.ifPresent(started -> client = started);
    }

    /// Called after a crashed client was replaced. The new client has none of the previous state,
    /// such as its assignment.
    void onReplaced() {}

    /// Records the completion of the current operation.
    final void complete(Stage type, String f, OperationValue value, String error) {
        context.history().complete(process, type, f, value, error);
    }

    final WorkloadContext context() {
        return context;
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
        if (!Threads.join(thread(), CLOSE_TIMEOUT)) {
            client.kill();
            Threads.join(thread());
        }
    }
}

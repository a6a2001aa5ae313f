package io.moldau.chaos.workload;

/// The base class of clients that run on their own thread. It holds the name, the thread, and the
/// stop and crash requests.
abstract class ClientThread implements AutoCloseable {
    private final String name;
    private Thread thread;
    private volatile boolean crashRequested;
    private volatile boolean stopRequested;

    ClientThread(String name) {
        this.name = name;
    }

    /// Starts the thread. Must be called once, after all state that `task` uses is initialized.
    final void start(Runnable task) {
        thread = Thread.ofPlatform().name(name).start(task);
    }

    final Thread thread() {
        return thread;
    }

    /// Returns true if neither a stop nor a crash was requested.
    final boolean shouldContinue() {
        return !stopRequested && !crashRequested;
    }

    final boolean isStopping() {
        return stopRequested;
    }

    final boolean isCrashing() {
        return crashRequested;
    }

    /// Returns true if a crash was requested, and clears the request.
    final boolean consumeCrashRequest() {
        if (!crashRequested) {
            return false; // A write here could overwrite a concurrent request.
        }
        crashRequested = false;
        return true;
    }

    public final String name() {
        return name;
    }

    /// Requests that the client crash without a clean shutdown and restart with a new process
    /// number. The crash is asynchronous. May be called from any thread.
    public void crash() {
        crashRequested = true;
    }

    /// Requests that the client start no more operations.
    public void stop() {
        stopRequested = true;
    }

    /// Stops the client and waits until it has ended. Requests that are still in flight then never
    /// complete.
    @Override
    public void close() {
        stop();
        Threads.join(thread);
    }
}

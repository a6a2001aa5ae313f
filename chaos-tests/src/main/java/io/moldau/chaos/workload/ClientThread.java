package io.moldau.chaos.workload;

/// The base class of clients that run on their own thread. It holds the name, the thread, and the
/// stop and crash requests.
abstract class ClientThread implements LoadClient {
    private final String name;
    private Thread thread;
    private volatile boolean crashing;
    private volatile boolean stopping;

    ClientThread(String name) {
        this.name = name;
    }

    /// Starts the thread. Must be called once, after all state that `life` uses is initialized.
    final void start(Runnable life) {
        thread = Thread.ofPlatform().name(name).start(life);
    }

    final Thread thread() {
        return thread;
    }

    /// Returns true if neither a stop nor a crash was requested.
    final boolean goesOn() {
        return !stopping && !crashing;
    }

    final boolean isStopping() {
        return stopping;
    }

    final boolean isCrashing() {
        return crashing;
    }

    /// Returns true if a crash was requested, and clears the request.
    final boolean takeCrash() {
        if (!crashing) {
            return false; // A write here could overwrite a concurrent request.
        }
        crashing = false;
        return true;
    }

    @Override
    public final String name() {
        return name;
    }

    @Override
    public void crash() {
        crashing = true;
    }

    @Override
    public void stop() {
        stopping = true;
    }

    @Override
    public void close() {
        stop();
        Threads.join(thread);
    }
}

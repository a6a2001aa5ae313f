package io.moldau.chaos.workload;

/// A workload client that runs on its own thread.
interface LoadClient extends AutoCloseable {
    /// Returns the name for messages and reports.
    String name();

    /// Requests that the client crash without a clean shutdown and restart with a new process
    /// number. The crash is asynchronous. May be called from any thread.
    void crash();

    /// Requests that the client start no more operations.
    void stop();

    /// Stops the client and waits until it has ended. Requests that are still in flight then never
    /// complete.
    @Override
    void close();
}

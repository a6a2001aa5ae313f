package io.moldau.chaos.run;

import java.util.List;

/// Controls the node processes of a cluster for fault injection. Thread-safe; the actions on one
/// node run in the order in which they were requested.
public interface ClusterControl extends AutoCloseable {
    /// Returns the node ids in ascending order.
    List<Integer> ids();

    /// Returns the addresses of all nodes in the format of `bootstrap.servers`.
    String bootstrap();

    /// Sends SIGKILL and waits until the process has exited.
    void kill(int id);

    /// Sends SIGTERM and waits until the process has exited.
    void stop(int id);

    /// Starts a node that was killed or stopped, and waits until it serves requests.
    ///
    /// @throws IllegalStateException if it exits or is not ready in time
    void start(int id);

    /// Sends SIGSTOP.
    void pause(int id);

    /// Sends SIGCONT.
    void resume(int id);

    /// Stops all nodes, unless the cluster is external.
    @Override
    void close();
}

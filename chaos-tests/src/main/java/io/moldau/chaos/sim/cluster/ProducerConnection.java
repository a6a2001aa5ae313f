package io.moldau.chaos.sim.cluster;

import org.jspecify.annotations.NullMarked;

/// A connection of a transactional producer. Its last request can arrive after the producer has
/// given it up.
@NullMarked
public final class ProducerConnection {
    private final long number;
    private boolean isClosed;

    /// @param number higher for a connection that the producer opens later
    public ProducerConnection(long number) {
        this.number = number;
    }

    long number() {
        return number;
    }

    void close() {
        isClosed = true;
    }

    /// Returns true if the node has closed the connection.
    public boolean isClosed() {
        return isClosed;
    }
}

package io.moldau.broker.replication.stream;

/// The sending end of a replication stream. Thread-safe.
///
/// @param <T> the type of the frames
public interface StreamConnection<T> {
    /// Sends a frame, or discards it if the stream has closed. The frames of one thread arrive in
    /// order.
    void send(T frame);

    /// Returns false while the transport buffers too many unsent bytes.
    boolean isWritable();

    /// Closes the stream. Frames that were not sent yet may be discarded.
    void close(String reason);
}

package io.moldau.broker.replication.stream;

/// The receiving end of a replication stream. The transport makes one call at a time, on a thread
/// that must not block.
///
/// @param <T> the type of the frames
public interface StreamListener<T> {
    void onFrame(T frame);

    /// Called when [StreamConnection#isWritable()] has become true again.
    void onWritable();

    /// Called when the stream has closed or could not be established.
    void onClosed(String reason);
}

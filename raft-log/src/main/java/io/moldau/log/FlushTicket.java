package io.moldau.log;

/// A flush in progress. The shard thread obtains it from [PartitionLog#beginFlush()], any thread
/// calls [#sync()], and the shard thread passes it to [PartitionLog#completeFlush]. Appends
/// continue meanwhile.
public interface FlushTicket {

    /// Fsyncs the files. Blocks, so it should not run on the partition's shard thread.
    ///
    /// @throws java.io.UncheckedIOException if an fsync fails; none of the records may be
    ///   considered durable
    void sync();

    /// Returns the bytes that were appended since the previous flush.
    long bytes();

    /// Like [#sync()], if nothing waits for it. It takes longer, and delays appends less.
    void syncInBackground();
}

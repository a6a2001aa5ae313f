package io.moldau.log;

/// The origin of the records in an append, which determines how they are validated.
public enum AppendMode {
    /// Exactly one batch from a client. The log validates it fully and assigns its offsets.
    CLIENT,
    /// Like [#CLIENT], for a producer whose transaction is verified to include this partition.
    TRANSACTION,
    /// Batches replicated from the leader, with offsets and leader epochs already assigned. The log
    /// validates their sizes and checksums.
    REPLICA
}

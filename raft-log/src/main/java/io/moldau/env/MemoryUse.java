package io.moldau.env;

/// A kind of memory that clients can make grow. Each has an account in the [MemoryBudget].
public enum MemoryUse {
    /// The frames of requests, from their first byte until they have been processed.
    REQUESTS,
    /// Responses until they have been sent, and the decoded large requests that they answer.
    RESPONSES,
    /// The buffers and native contexts of the codecs.
    DECOMPRESSION,
    /// The sequence numbers of the producers of all partitions.
    PRODUCER_STATE,
    /// The state of the metadata quorum.
    METADATA
}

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
    /// The state of the metadata quorum, and the replicas of this node.
    METADATA,
    /// The members of the groups that this node coordinates.
    GROUP_MEMBERS,
    /// The task offsets that the members of streams groups report.
    TASK_OFFSETS,
    /// Fetch sessions and share sessions.
    SESSIONS,
    /// The objects of client connections, without their requests and responses.
    CONNECTIONS,
    /// The key maps of the log cleaner.
    COMPACTION,
    /// Batches that are copied to the heap for dead letters.
    RECORD_COPIES,
    /// The bodies and responses of all HTTP ports.
    HTTP,
    /// The schemas that the registry parses and compares.
    SCHEMA_PARSING,

    /// The metrics that clients push.
    CLIENT_METRICS,
    /// The usage of each client that has a quota.
    QUOTA_USAGE
}

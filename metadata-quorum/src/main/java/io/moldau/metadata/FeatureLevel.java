package io.moldau.metadata;

/// Feature levels determine what nodes may write to the metadata log and snapshots and send to each
/// other. A level's features are used only after the cluster has finalized that level.
///
/// - 1: the first release
/// - 2: [MetadataCommand.RaiseFeatureLevel], [MetadataCommand.CommitBlock],
///   [MetadataCommand.AlterPartitionBatch], [OffsetBlock] in snapshots, transactions
/// - 3: users, ACLs, quotas, consumer groups (KIP-848)
/// - 4: expected partitions, in which a producer's next transaction starts without a command
/// - 5: no expected partitions; later offset commits and deletions take precedence over pending
///   transactional offsets; aborting a fenced producer's transaction uses a separate epoch;
///   commands of up to 8 MiB
final class FeatureLevel {
    /// The highest level that this build supports. It also supports all lower levels.
    static final int NEWEST = 5;

    private FeatureLevel() {}
}

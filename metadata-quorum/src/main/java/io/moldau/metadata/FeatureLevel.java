package io.moldau.metadata;

/// Levels of what nodes may write into the metadata's log and snapshots, and say to each other.
/// What a level adds is used once the cluster has reached it.
///
/// - 1: the first release
/// - 2: [MetadataCommand.RaiseFeatureLevel], [MetadataCommand.CommitBlock],
///   [MetadataCommand.ChangeIsrs], [OffsetBlock] in snapshots, transactions
/// - 3: users, access rules, quotas, groups of KIP-848
/// - 4: partitions in which a producer's next transaction is expected
/// - 5: no expected partitions; later offset commits and deletions take precedence over pending
///   transactional offsets; aborting a predecessor's transaction uses an epoch of its own; commands
///   of up to 8 MiB
final class FeatureLevel {
    /// The highest that this build knows; it knows all below.
    static final int NEWEST = 5;

    private FeatureLevel() {}
}

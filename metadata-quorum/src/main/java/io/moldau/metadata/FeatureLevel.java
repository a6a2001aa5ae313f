package io.moldau.metadata;

/// The features that depend on the cluster's feature level, each with the level that adds it.
///
/// Feature levels determine what nodes may write to the metadata log and snapshots and send to each
/// other. A feature is used only after the cluster has finalized its level. The numbers are stored
/// and transmitted, and must never change. A feature up to [#MINIMUM] is listed only if a stored
/// log, a backup or the code that runs below that level depends on it.
public enum FeatureLevel {
    /// The first release. Every release supports this level.
    INITIAL(1),

    /// [MetadataCommand.CommitBlock], and [OffsetBlock] in snapshots.
    OFFSET_BLOCKS(2),

    /// [MetadataCommand.AlterPartitionBatch].
    ALTER_PARTITION_BATCHES(2),

    /// Users, ACLs and quotas.
    SECURITY(3),

    /// [OffsetHistory], which snapshots contain.
    OFFSET_HISTORY(3),

    /// Expected partitions, in which a producer's next transaction starts without a command. The
    /// end of a transaction sets them only at exactly this level.
    EXPECTED_PARTITIONS(4),

    /// Every transaction starts with a command; later offset commits and deletions take precedence
    /// over pending transactional offsets; aborting a fenced producer's transaction uses a separate
    /// epoch.
    ORDERED_TRANSACTIONS(5),

    /// Cluster links, which copy topics from another cluster.
    CLUSTER_LINKS(6),
    /// [ImportCommand], which creates a cluster from the directories of a stopped Kafka.
    KAFKA_IMPORT(6),

    /// Share groups (KIP-932).
    SHARE_GROUPS(6),

    /// Streams groups (KIP-1071).
    STREAMS_GROUPS(6),

    /// The balancer's state, and nodes that are being drained.
    BALANCER(7),

    /// Deleted topics that can be restored.
    TOPIC_TRASH(7),

    /// The comparisons of cluster links, their losses on the way back, and the mark of the offsets
    /// that they copy.
    LINK_COMPARISONS(8),

    /// [ImportEntry.ShareGroup]. Loading one finalizes this level.
    IMPORTED_SHARE_GROUPS(8),

    /// Impairments of nodes and data directories, which move leadership to other replicas.
    IMPAIRMENTS(8),
    /// Tiered storage, and the producer state that a leader sends to an empty follower.
    TIERED_STORAGE(9),

    /// Backups and restores.
    BACKUPS(10),

    /// The IDs of deleted topics, which snapshots contain.
    DELETED_TOPICS(11),
    /// The gaps and the verification of backups, the brokers' backup keys, and backups of tiered
    /// segments that are still being copied.
    BACKUP_CHECKS(12),

    /// [ForeignEpochs] for the restore of a whole cluster, and for a linked topic in the trash.
    FOREIGN_EPOCHS(12),

    /// Restores that leave out ranges, or keep transactions whole at a time limit. A failed restore
    /// of a cluster does not record its topic IDs as deleted.
    PLANNED_RESTORES(12),

    /// The claims that prove which cluster owns the objects in a store, and moves between stores.
    STORE_CLAIMS(12),
    /// The report that a last known leader has lost its log, and the restoration of the replicas of
    /// pinned partitions and within one node. The intact replicas of a node that has lost others.
    REPLICA_REPAIRS(13),
    /// An EndTxn that bumps the epoch is not taken for a retry of one that did not.
    STRICT_END_RETRIES(13),

    /// The first leader and ISR of a restored partition avoid impaired replicas.
    IMPAIRMENTS_IN_RESTORES(14),

    /// A command carries the [Role] in which it was submitted, and is rejected if that has ended.
    ROLE_EPOCHS(15),

    /// A partition without an in-sync or eligible replica elects the one with the best log.
    LOG_COMPARISONS(16),

    /// A partition records the removal of each replica, without which a node does not delete it.
    REPLICA_REMOVALS(16),

    /// No change of a partition's leader or ISR changes its [ForeignEpochs].
    LASTING_FOREIGN_EPOCHS(16),

    /// While nobody has chosen `min.insync.replicas`, a partition with two replicas needs one.
    DERIVED_MIN_ISR(17),

    /// Commands and snapshots do not repeat the subscriptions of a consumer group's members.
    SHARED_SUBSCRIPTIONS(17),

    /// The schema registry.
    SCHEMA_REGISTRY(18),

    /// [RebalanceLog], and the command that adds to it.
    REBALANCE_LOG(19),

    /// The leaders of a promoted topic report where its copy has ended.
    PROMOTED_ENDS(19),

    /// Offsets stay when they expire, and a group gets one for each partition that is added.
    EXPIRED_OFFSETS(20),

    /// The impairment of a directory whose syncs are slow.
    SLOW_DISKS(20),

    /// A cluster with records of another one takes a range of schema IDs, and the IDs of deleted
    /// schemas are remembered.
    SCHEMA_ID_RANGES(20),

    /// Contexts, metadata and rule sets in the schema registry, its settings other than the
    /// compatibility level, the mode and `normalize`, and the import over a soft deleted version.
    SCHEMA_CONTEXTS(20),

    /// Protobuf editions in the schema registry.
    PROTOBUF_EDITIONS(20),

    /// The registration of a text that is equivalent to a registered one returns that one's ID.
    EQUIVALENT_SCHEMAS(20),

    /// A link records which nodes may still write ACLs or offsets to its source.
    PENDING_SOURCE_WRITES(20),

    /// A cutover completes only if the last report of each partition shows a complete copy.
    CHECKED_CUTOVERS(20),

    /// [TransactionOutcomes], and the spans in the confirmation of markers.
    TRANSACTION_OUTCOMES(20),

    /// [TransactionImage#aborts()].
    COUNTED_ABORTS(20),

    /// A partition waits for a missing log, and an election that loses records lowers every
    /// position.
    MISSING_LOGS(20),

    /// A topic that is restored under its name gets the offsets of its groups.
    RESTORED_TOPIC_OFFSETS(20),

    /// An undelete can keep the records that have expired in the trash.
    UNDELETE_KEEPS_EXPIRED(20),

    /// A cluster-wide config without `min.insync.replicas` means the derived value, and the stored
    /// replication defaults are deleted.
    DERIVED_REPLICATION(20),

    /// A deletion of a credential or an ACL names an administrator that must remain.
    KEPT_ADMINISTRATOR(20),

    /// The delegation tokens of a user are removed with it.
    TOKENS_END_WITH_USER(20),

    /// The markers of a commit carry [DecidedTransaction#decidedMs()].
    DECISION_TIMES(20),

    /// The topic settings for the validation of produced records, which earlier nodes would ignore.
    SCHEMA_VALIDATION(20),

    /// Links that both clusters store, so that they can exchange their roles.
    STANDBY_PAIRS(20),

    /// Records are synced before they are acknowledged, unless a topic sets `write.caching`. A log
    /// directory has a journal.
    DURABLE_WRITES(20);

    /// The lowest level at which this build serves clients; see [MinimumLevel]. Only the metadata
    /// state machine and the code that runs below it may ask for a feature up to this level.
    public static final int MINIMUM = 19;

    /// The highest level that this build supports. It reads the data of all lower levels.
    public static final int NEWEST = 20;

    /// The name under which ApiVersions reports the level.
    public static final String FEATURE_NAME = "moldau.version";

    private final int number;

    FeatureLevel(int number) {
        this.number = number;
    }

    /// Returns the level that adds this feature.
    public int number() {
        return number;
    }

    /// Returns true if this feature is available at `level`.
    public boolean isIn(int level) {
        return level >= number;
    }
}

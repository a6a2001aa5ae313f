package io.moldau.chaos.sim.world;

import org.jspecify.annotations.NullMarked;

/// A rare case that a run notes when it occurs. A change of the product or the simulator changes
/// what each seed does, so only a mark proves that a run has reached a case.
@NullMarked
public enum Mark {
    /// A consumer reads an aborted transaction whose first records are deleted.
    PARTLY_DELETED_ABORT_IS_READ,
    /// Some records of a committed transaction are deleted, and the others are visible.
    COMMIT_IS_PARTLY_DELETED,
    /// An unclean election has removed records of a committed transaction.
    COMMIT_LOSES_RECORDS,
    /// An unclean election has removed a commit marker, but not the records before it.
    COMMIT_LOSES_MARKER,
    /// A transaction commits although the data topic was recreated after one of its batches.
    COMMIT_SPANS_RECREATION,
    /// An offset that a transaction has committed is gone, because it expired or lost its topic.
    TRANSACTIONAL_OFFSET_IS_DELETED,
    /// A former coordinator submits the EndTxn request of an earlier transaction, and the quorum
    /// rejects it.
    FORMER_COORDINATOR_IS_FENCED,
    /// A delayed EndTxn request reaches the current coordinator during a later transaction.
    DELAYED_END_REACHES_COORDINATOR,
    /// A node closes a connection that the producer has replaced.
    LATE_REQUEST_CLOSES_CONNECTION,
    /// An unclean election has removed the marker of a producer that keeps its epoch.
    KEPT_EPOCH_LOSES_MARKER,
    /// A paused node runs a group member's request after the member has closed the connection.
    ABANDONED_GROUP_REQUEST_RUNS,
    /// A replica compacts its log during a lasting fault.
    COMPACTION_DURING_LASTING_FAULT,
    /// A leader is elected without a complete replica, while another replica has committed records.
    ELECTION_COMPARES_RECORDS,
    /// After a power cut, a leader is elected although a replica has not answered.
    ELECTION_OMITS_ABSENT_REPLICA,
    /// A power cut of synced topics also destroys a disk.
    POWER_CUT_DESTROYS_DISK,
    /// After a power cut of synced topics, a partition gets a leader without its former one.
    FORMER_LEADER_NEVER_RETURNS,
    /// An election rules out a loss in a cluster that switches `write.caching` on and off.
    SWITCHED_TOPIC_COUNTS_AS_SYNCED,
    /// A group has committed an offset among the records that an election loses.
    COMMITTED_OFFSET_IS_BEYOND_LOG,
    /// A compacted log is checked after an unclean election.
    COMPACTION_AFTER_UNCLEAN_ELECTION,
    /// The new leader of a compacted log appends a marker at the offset of a lost record.
    MARKER_REPLACES_COMPACTED_RECORD,
    /// A transactional batch is rejected because its partition was not added in time.
    VERIFICATION_TIMES_OUT,
    /// A consumer reads a transaction whose marker the leader had only when it took over.
    INHERITED_MARKER_IS_READ,
    /// The only member of an ISR commits records in the step in which it becomes the leader.
    COMMIT_AT_TAKEOVER,
    /// A replica deletes records in the step in which it commits them.
    DELETION_AT_COMMIT,
    /// The log of an only replica fails with records that await their flush.
    LOG_FAILS_BEFORE_FLUSH,
    /// An unclean election follows another, below a deletion that the new leader has not applied.
    SECOND_UNCLEAN_ELECTION_BELOW_DELETION,
    /// The controller elects a leader for an offsets partition without an eligible replica.
    OFFSETS_PARTITION_IS_ELECTED,
    /// The balancer recreates an offline offsets partition on another node.
    OFFSETS_PARTITION_IS_RECREATED,
    /// An internal topic of a streams group needs an operator's unclean election.
    STREAMS_TOPIC_IS_LEADERLESS,
    /// The operator accepts the loss of an only log in a scenario without unclean elections.
    LOSS_OF_ONLY_LOG_IS_ACCEPTED,
    /// A client deletes records on an only replica whose log has failed.
    DELETION_ON_FAILED_LOG,
    /// An only replica applies retention before its node has registered.
    RETENTION_BEFORE_REGISTRATION,
    /// A restarted follower connects while its leader still has the stream of its earlier process.
    FOLLOWER_RESTARTS_UNNOTICED,

    /// The last disk that has the metadata is spared from a disk loss.
    LAST_METADATA_DISK_IS_SPARED,

    /// The commit of an upload times out after tiering was disabled, and a backup pins its objects.
    PINNED_UPLOAD_TIMES_OUT
}

/// The metadata quorum: one Ratis group whose state machine holds the cluster image and the
/// committed offsets. It is the counterpart of Kafka's KRaft quorum.
///
/// This package contains the state machine adapter, snapshot files, command submission, recovery of
/// the Raft log and status reporting. Only it and its subpackage `durability` use Ratis. Other
/// packages use it through [MetadataQuorum].
///
/// A member that replicates the log but does not vote is an observer, as in KRaft. Ratis calls this
/// role `LISTENER`.
@NullMarked
package io.moldau.quorum;

import org.jspecify.annotations.NullMarked;

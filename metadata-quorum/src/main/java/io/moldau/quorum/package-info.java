/// The metadata quorum: one Ratis group whose state machine holds the cluster image and the
/// committed offsets. It is the counterpart of Kafka's KRaft quorum.
///
/// This package contains the Ratis server with its state machine, elections, membership and status
/// reporting. Packages outside the quorum use it through [MetadataQuorum].
///
/// A member that replicates the log but does not vote is an observer, as in KRaft. Ratis calls this
/// role `LISTENER`.
@NullMarked
package io.moldau.quorum;

import org.jspecify.annotations.NullMarked;

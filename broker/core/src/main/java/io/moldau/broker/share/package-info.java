/// Serves share groups on the leaders of their partitions: share sessions, fetches,
/// acknowledgements and dead letters. `broker.group.share` has the members and assignments.
///
/// Each share partition runs on its partition's shard thread. Its state is saved in the metadata
/// quorum before any record, acknowledgement response or dead letter that depends on it is sent.
///
/// See KIP-932 (share groups) and KIP-1191 (dead-letter topics).
@NullMarked
package io.moldau.broker.share;

import org.jspecify.annotations.NullMarked;

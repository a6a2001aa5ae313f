/// Copies committed offsets and groups to `__consumer_offsets`, in Kafka's record format, while
/// clients read that topic.
///
/// The metadata quorum is the only source of truth. A partition's leader reads its log, compares it
/// with the metadata and appends the difference. The same step therefore handles a new commit, the
/// first reader, a failed append and whatever an earlier leader missed. No request of a group runs
/// any code of this package or waits for it.
@NullMarked
package io.moldau.broker.offsetstopic;

import org.jspecify.annotations.NullMarked;

/// Detects a quorum member whose metadata log or state machine makes no progress, and decides when
/// a leader in that state is replaced.
///
/// Raft's heartbeats do not show this, because a leader sends them without touching its disk. The
/// classes here do not use Ratis.
@NullMarked
package io.moldau.quorum.progress;

import org.jspecify.annotations.NullMarked;

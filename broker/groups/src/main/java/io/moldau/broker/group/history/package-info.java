/// The rebalance history of groups: which members joined or left and why, how long the group
/// paused, and which partitions moved.
///
/// The history is bounded and is kept only in the coordinator's memory. The state machines of both
/// protocols create the reasons, the coordinator records them, and the admin endpoint serves them.
@NullMarked
package io.moldau.broker.group.history;

import org.jspecify.annotations.NullMarked;

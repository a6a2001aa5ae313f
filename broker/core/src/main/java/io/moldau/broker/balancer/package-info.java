/// Runs the balancer while this node is the quorum leader, reports this node's load to it, and
/// evens out this node's log directories. The decisions between nodes are in `quorum.balancer`.
@NullMarked
package io.moldau.broker.balancer;

import org.jspecify.annotations.NullMarked;

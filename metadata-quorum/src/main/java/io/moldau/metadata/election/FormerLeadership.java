package io.moldau.metadata.election;

import java.util.List;
import org.jspecify.annotations.NullMarked;

/// The leader and the ISR of a partition when one of its replicas crashed, according to the
/// metadata log on that replica's disk.
///
/// The current metadata cannot tell: after a power failure, it passes the leadership from one dead
/// node to the next as each registers again.
@NullMarked
public record FormerLeadership(int partitionEpoch, int leader, List<Integer> isr) {}

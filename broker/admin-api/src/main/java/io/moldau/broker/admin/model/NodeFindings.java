package io.moldau.broker.admin.model;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// What one node contributes to `moldau cluster check`.
///
/// @param machine equal for the nodes on one machine
/// @param nowMs the node's clock
/// @param syncMs the median duration of the recent syncs in the node's slowest log directory; null
///   if it could not be measured, and from a node of version 0.5.0
public record NodeFindings(
        String machine, long nowMs, @Nullable Double syncMs, List<Finding> findings) {}

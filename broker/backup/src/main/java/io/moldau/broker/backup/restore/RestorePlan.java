package io.moldau.broker.backup.restore;

import io.moldau.metadata.ClusterImage;
import io.moldau.proto.backup.PlannedLog;
import io.moldau.proto.backup.Restore;
import java.util.List;

/// A restore that can begin, and what an operator is told about it.
///
/// @param original the metadata in the backup
public record RestorePlan(
        Restore restore, List<PlannedLog> logs, List<String> warnings, ClusterImage original) {}

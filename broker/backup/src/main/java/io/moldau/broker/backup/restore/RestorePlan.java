package io.moldau.broker.backup.restore;

import io.moldau.proto.backup.PlannedLog;
import io.moldau.proto.backup.Restore;
import java.util.List;

/// A restore that can begin, and what an operator is told about it.
public record RestorePlan(Restore restore, List<PlannedLog> logs, List<String> warnings) {}

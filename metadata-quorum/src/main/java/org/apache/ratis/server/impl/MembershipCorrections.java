package org.apache.ratis.server.impl;

import java.lang.invoke.VarHandle;
import java.util.List;
import java.util.NavigableMap;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.raftlog.LogProtoUtils;

/// Keeps a node's membership equal to the last one in its log or snapshot (section 4.1).
///
/// Ratis keeps the memberships by log index, and uses the last one. It updates them before it
/// changes the log, and so must predict that change.
final class MembershipCorrections {
    private static final VarHandle MANAGER =
            Corrections.field(ServerState.class, "configurationManager");
    private static final VarHandle BY_INDEX =
            Corrections.field(ConfigurationManager.class, "configurations");

    private MembershipCorrections() {}

    /// Updates the memberships to those that the log has after `entries` are appended. Ratis
    /// forgets all memberships from the first entry on, even if the append only repeats a part of
    /// the log and nothing is truncated.
    static void beforeAppend(ServerState state, List<LogEntryProto> entries) {
        if (entries.isEmpty() || !affectsMemberships(state, entries)) {
            return;
        }
        var manager = (ConfigurationManager) MANAGER.get(state);
        var log = state.getLog();
        for (int i = 0; i < entries.size(); i++) {
            var entry = entries.get(i);
            var stored = log.getTermIndex(entry.getIndex());
            if (stored == null || stored.getTerm() != entry.getTerm()) {
                // Without a conflict, a later membership can only have come with a snapshot.
                long end = stored == null ? entries.getLast().getIndex() : Long.MAX_VALUE;
                var added =
                        entries.subList(i, entries.size()).stream()
                                .filter(LogEntryProto::hasConfigurationEntry)
                                .map(LogProtoUtils::toRaftConfiguration)
                                .toList();
                replace(manager, entry.getIndex(), end, added);
                return;
            }
        }
    }

    private static boolean affectsMemberships(ServerState state, List<LogEntryProto> entries) {
        for (var entry : entries) {
            if (entry.hasConfigurationEntry()) {
                return true;
            }
        }
        return state.getRaftConf().getLogEntryIndex() >= entries.getFirst().getIndex();
    }

    /// Does nothing. When Ratis truncates the log, it removes the memberships from `index` on, but
    /// by then these are the memberships of the new entries.
    static void onTruncated(ServerState state, long index) {}

    /// Adds a membership, or replaces the one at its index. Ratis fails to start if a membership
    /// that came with a snapshot has the same index as an uncommitted one in the log.
    static void register(ConfigurationManager manager, RaftConfiguration membership) {
        long index = membership.getLogEntryIndex();
        replace(manager, index, index, List.of(membership));
    }

    /// Returns the last membership that this node knows to be committed, and all later ones.
    static List<RaftConfigurationImpl> sinceLastCommitted(ServerState state) {
        long committed = state.getLog().getLastCommittedIndex();
        if (committed < state.getRaftConf().getLogEntryIndex()) {
            // The commit index does not survive a restart, but the last applied membership does.
            var applied = state.getStorage().readRaftConfiguration();
            committed = Math.max(committed, applied == null ? -1 : applied.getLogEntryIndex());
        }
        var manager = (ConfigurationManager) MANAGER.get(state);
        synchronized (manager) {
            var all = byIndex(manager);
            var first = all.floorKey(committed);
            return List.copyOf((first == null ? all : all.tailMap(first)).values());
        }
    }

    /// Replaces the memberships from `first` to `last`, both inclusive, in one step.
    private static void replace(
            ConfigurationManager manager, long first, long last, List<RaftConfiguration> added) {
        synchronized (manager) {
            var later = List.copyOf(byIndex(manager).tailMap(last, false).values());
            manager.removeConfigurations(first);
            added.forEach(manager::addConfiguration);
            later.forEach(manager::addConfiguration);
        }
    }

    @SuppressWarnings("unchecked")
    private static NavigableMap<Long, RaftConfigurationImpl> byIndex(ConfigurationManager manager) {
        return (NavigableMap<Long, RaftConfigurationImpl>) BY_INDEX.get(manager);
    }
}

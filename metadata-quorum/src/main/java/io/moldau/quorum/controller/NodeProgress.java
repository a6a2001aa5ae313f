package io.moldau.quorum.controller;

import io.moldau.metadata.Impairment;
import io.moldau.metadata.Impairment.Cause;
import io.moldau.quorum.controller.ControllerEvent.Heartbeat;
import io.moldau.quorum.controller.ProgressReport.Directory;
import io.moldau.quorum.controller.ProgressReport.SyncTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/// What the heartbeats of one incarnation of a node show about its progress.
///
/// A stall grows by at most the slow threshold per heartbeat. A pause of the node or of the
/// controller therefore does not look like a stall.
final class NodeProgress {
    private final HealthSettings settings;
    private final DelayHistory heartbeats;
    private final DelayHistory metadata;
    private final Map<String, DelayHistory> disks = new TreeMap<>();
    private final Map<String, SyncHistory> syncs = new TreeMap<>();

    /// The latest report of each directory. One that only syncs slowly is not in every heartbeat.
    private final Map<String, Directory> reportedDirectories = new TreeMap<>();

    private final long firstSeenMs;
    private ProgressReport report = ProgressReport.NONE;
    private boolean hasHeartbeat;
    private long lastHeartbeatMs;
    private long appliedIndex = -1;

    /// For how long the applied index has been behind and unchanged.
    private long metadataStallMs;

    /// The index that other nodes had applied `lagMs` ago, and that this node has yet to apply.
    private long targetIndex = -1;

    private long lagMs;
    private long lastLongLagMs = Long.MIN_VALUE;

    NodeProgress(HealthSettings settings, long nowMs) {
        this.settings = settings;
        heartbeats = new DelayHistory(settings, nowMs);
        metadata = new DelayHistory(settings, nowMs);
        firstSeenMs = nowMs;
        lastHeartbeatMs = nowMs;
    }

    /// @param highestIndex the highest index that any node has applied
    /// @param resumedMs the end of the controller's last pause
    void onHeartbeat(Heartbeat heartbeat, long highestIndex, long resumedMs, long nowMs) {
        var next = heartbeat.progress();
        long stepMs = Math.min(nowMs - lastHeartbeatMs, settings.slowThresholdMs());
        if (hasHeartbeat) {
            heartbeats.onDelay(intervalMs(next, resumedMs, nowMs), nowMs);
        }
        updateMetadata(heartbeat, highestIndex, stepMs, nowMs);
        updateDisks(next, stepMs, nowMs);
        report = next;
        appliedIndex = heartbeat.appliedIndex();
        lastHeartbeatMs = nowMs;
        hasHeartbeat = true;
    }

    /// Returns the time between two heartbeats. If the controller was paused meanwhile, only the
    /// node's clock shows it. The same holds if the first waited for the controller to resume.
    private long intervalMs(ProgressReport next, long resumedMs, long nowMs) {
        long arrivalMs = nowMs - lastHeartbeatMs;
        if (next.sentAtMs() == ProgressReport.UNKNOWN_TIME
                || report.sentAtMs() == ProgressReport.UNKNOWN_TIME) {
            return arrivalMs;
        }
        long sentMs = next.sentAtMs() - report.sentAtMs();
        return resumedMs > lastHeartbeatMs ? sentMs : Math.max(sentMs, arrivalMs);
    }

    private void updateMetadata(Heartbeat heartbeat, long highestIndex, long stepMs, long nowMs) {
        long applied = heartbeat.appliedIndex();
        long reportedMs = heartbeat.progress().metadataStalledMs();
        boolean wasBehind = appliedIndex < targetIndex;
        if (applied >= highestIndex || (hasHeartbeat && applied > appliedIndex)) {
            metadataStallMs = 0;
        } else {
            // The node's own measure includes the time before this controller saw it fall behind.
            metadataStallMs = Math.max(wasBehind ? metadataStallMs + stepMs : 0, reportedMs);
        }
        if (applied >= targetIndex) {
            targetIndex = highestIndex;
            lagMs = 0;
        } else {
            lagMs += stepMs;
        }
        if (lagMs >= settings.longDelayMs()) {
            lastLongLagMs = nowMs;
        }
        if (hasHeartbeat) { // The first report may describe the wait for the previous controller.
            metadata.onWaiting(Math.max(lagMs, reportedMs), nowMs);
        }
    }

    private void updateDisks(ProgressReport next, long stepMs, long nowMs) {
        for (var directory : next.directories()) {
            reportedDirectories.put(directory.path(), directory);
            disks.computeIfAbsent(directory.path(), _ -> new DelayHistory(settings, firstSeenMs));
        }
        disks.forEach((path, history) -> {
            long reportedMs = 0;
            for (var directory : next.directories()) {
                reportedMs = directory.path().equals(path) ? directory.stalledMs() : reportedMs;
            }
            boolean wasPaused = hasHeartbeat && stepMs >= settings.slowThresholdMs();
            history.onWaiting(
                    wasPaused ? Math.min(reportedMs, history.currentMs() + stepMs) : reportedMs,
                    nowMs);
        });
    }

    List<SyncTime> syncTimes() {
        return report.syncTimes();
    }

    void compareSyncs(SyncComparison comparison, long nowMs) {
        for (var time : report.syncTimes()) {
            syncs.computeIfAbsent(time.path(), _ -> new SyncHistory(settings, nowMs))
                    .onCompared(comparison.isSlow(time), comparison.isSuspect(time), nowMs);
        }
    }

    private boolean isLastinglySlow(SyncTime time) {
        var history = syncs.get(time.path());
        return history != null && history.isLastinglySlow();
    }

    /// Returns the impairments of the directories whose syncs have been slow for a whole window.
    List<Impairment> slowDisks() {
        return report.syncTimes().stream()
                .filter(this::isLastinglySlow)
                .map(time -> reportedDirectories.get(time.path()))
                .filter(Objects::nonNull)
                .map(directory -> impairment(Cause.DISK_SLOW, directory))
                .toList();
    }

    /// Returns true if one of the [#slowDisks] holds the quorum's log.
    boolean isMetadataDiskSlow() {
        return report.syncTimes().stream()
                .anyMatch(time -> time.holdsMetadata() && isLastinglySlow(time));
    }

    /// Returns the impairments that the evidence supports now, apart from low and slow disks.
    ///
    /// @param isFenced true if the node may be catching up, which takes any amount of time
    List<Impairment> delayImpairments(boolean isFenced, long nowMs) {
        var found = new ArrayList<Impairment>();
        if (!isFenced && isMetadataStalled()) {
            found.add(Impairment.ofNode(Cause.METADATA_STALLED));
        }
        if (heartbeats.isSlow(nowMs)) {
            found.add(Impairment.ofNode(Cause.NODE_SLOW));
        }
        for (var directory : report.directories()) {
            var history = disks.get(directory.path());
            if (history.currentMs() >= settings.stallTimeoutMs() || history.isSlow(nowMs)) {
                found.add(impairment(Cause.DISK_STALLED, directory));
            }
        }
        return found;
    }

    /// Returns true if the node applies metadata, but most of the time long after the others.
    boolean isMetadataSlow(long nowMs) {
        return metadata.isSlow(nowMs) && lastLongLagMs >= nowMs - settings.stallTimeoutMs();
    }

    boolean isMetadataStalled() {
        return metadataStallMs >= settings.stallTimeoutMs();
    }

    boolean isMetadataLate() {
        return Math.max(lagMs, metadataStallMs) >= settings.slowThresholdMs();
    }

    List<Impairment> lowDisks() {
        return report.directories().stream()
                .filter(Directory::isLow)
                .map(directory -> impairment(Cause.DISK_LOW, directory))
                .toList();
    }

    /// Returns the impairment with the partitions that its directory has now, if they are known.
    Impairment withCurrentPartitions(Impairment known) {
        return report.directories().stream()
                .filter(directory -> directory.path().equals(known.directory()))
                .map(directory -> impairment(known.cause(), directory))
                .findFirst()
                .orElse(known);
    }

    private static Impairment impairment(Cause cause, Directory directory) {
        return new Impairment(cause, directory.path(), directory.partitions());
    }

    /// Returns the last time at which the cause of the impairment was evident.
    long lastSuspectMs(Impairment impairment) {
        return switch (impairment.cause()) {
            case METADATA_STALLED -> metadata.lastSuspectMs();
            case NODE_SLOW -> Math.max(heartbeats.lastSuspectMs(), lastLongLagMs);
            case DISK_STALLED, DISK_LOW -> {
                var path = impairment.directory();
                var history = path == null ? null : disks.get(path);
                yield history == null ? firstSeenMs : history.lastSuspectMs();
            }
            case DISK_SLOW -> {
                var path = impairment.directory();
                var history = path == null ? null : syncs.get(path);
                yield history == null ? firstSeenMs : history.lastSuspectMs();
            }
        };
    }

    /// Returns true if any activity of the node shows the delays that precede an impairment.
    boolean isSuspect(long nowMs) {
        return isProcessSuspect(nowMs)
                || disks.values().stream().anyMatch(history -> history.isSuspect(nowMs));
    }

    /// Like [#isSuspect], but only for the activities that a controller needs.
    boolean isProcessSuspect(long nowMs) {
        return heartbeats.isSuspect(nowMs) || metadata.isSuspect(nowMs);
    }

    boolean hasHeartbeat() {
        return hasHeartbeat;
    }

    /// Returns the time of the last heartbeat, or that at which the controller first saw the node.
    long lastHeartbeatMs() {
        return lastHeartbeatMs;
    }
}

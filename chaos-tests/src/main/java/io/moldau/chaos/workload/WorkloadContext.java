package io.moldau.chaos.workload;

import io.moldau.chaos.history.HistoryWriter;
import io.moldau.chaos.timeline.RunClock;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/// The state that all clients of a run share.
///
/// @param problems errors that clients received and that fail the run
record WorkloadContext(
        WorkloadConfig config,
        RunClock clock,
        HistoryWriter history,
        KeySpace keys,
        LoadMeter meter,
        Set<String> problems) {
    WorkloadContext(
            WorkloadConfig config,
            RunClock clock,
            HistoryWriter history,
            KeySpace keys,
            LoadMeter meter) {
        this(config, clock, history, keys, meter, ConcurrentHashMap.newKeySet());
    }
}

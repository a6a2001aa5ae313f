package io.moldau.chaos.workload;

import io.moldau.chaos.history.HistoryWriter;
import io.moldau.chaos.timeline.RunClock;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/// What every client of a run shares.
///
/// @param problems errors that clients received and that fail the run
record Scene(
        WorkloadPlan plan,
        RunClock clock,
        HistoryWriter history,
        KeySpace keys,
        LoadMeter meter,
        Set<String> problems) {
    Scene(
            WorkloadPlan plan,
            RunClock clock,
            HistoryWriter history,
            KeySpace keys,
            LoadMeter meter) {
        this(plan, clock, history, keys, meter, ConcurrentHashMap.newKeySet());
    }
}

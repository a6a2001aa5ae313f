package io.moldau.chaos.workload;

import io.moldau.chaos.timeline.Outage;
import io.moldau.chaos.timeline.Outage.Service;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/// Derives the outages of one service from its attempts and successes. Thread-safe.
final class OutageTracker {
    /// Shorter intervals are the latency of a request and are not kept.
    private static final long OUTAGE_MIN_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    private final Service service;
    private final Map<String, Long> waitingSinceNanos = new TreeMap<>();
    private final Set<String> succeeded = new HashSet<>();
    private final List<Outage> ended = new ArrayList<>();

    OutageTracker(Service service) {
        this.service = service;
    }

    synchronized void onAttempt(String name, long nowNanos) {
        waitingSinceNanos.putIfAbsent(name, nowNanos);
    }

    synchronized void onSuccess(String name, long nowNanos) {
        succeeded.add(name);
        var sinceNanos = waitingSinceNanos.remove(name);
        if (sinceNanos != null && nowNanos - sinceNanos >= OUTAGE_MIN_NANOS) {
            ended.add(new Outage(service, name, sinceNanos, nowNanos));
        }
    }

    /// Returns how many partitions or groups have succeeded at least once.
    synchronized int succeeded() {
        return succeeded.size();
    }

    /// Returns the outages that have not ended, however short.
    synchronized List<Outage> open(long nowNanos) {
        return waitingSinceNanos.entrySet().stream()
                .map(entry -> new Outage(service, entry.getKey(), entry.getValue(), nowNanos))
                .toList();
    }

    /// Includes those that have not ended.
    synchronized List<Outage> all(long nowNanos) {
        var all = new ArrayList<>(ended);
        open(nowNanos).stream()
                .filter(outage -> outage.nanos() >= OUTAGE_MIN_NANOS)
                .forEach(all::add);
        return all;
    }
}

package io.moldau.broker.telemetry;

import java.util.List;

/// The union of all subscriptions that one client matches.
///
/// @param id the subscription id, which is the same on every node so that the client can push to
///   any of them
/// @param metrics metric name prefixes; empty for no metrics, and a single `*` for all
/// @param intervalMs the push interval
public record ResolvedSubscription(int id, List<String> metrics, int intervalMs) {}

package io.moldau.broker.app;

import io.moldau.broker.admin.Route;
import io.moldau.broker.metrics.MetricSource;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/// A part of a running node that lists its own metrics and admin routes.
///
/// Both methods are first called when a metric or a route is requested, so they do not delay the
/// start. Any thread may call them.
interface Subsystem {
    /// The time that a metric or a route waits for a shard thread.
    long READ_TIMEOUT_S = 10;

    /// Returns new instances on each call, because every reader needs its own.
    List<MetricSource> metrics();

    List<Route> routes();

    /// Waits for state that is read on a shard thread.
    static <T> T await(CompletableFuture<T> read) {
        return read.orTimeout(READ_TIMEOUT_S, TimeUnit.SECONDS).join();
    }
}

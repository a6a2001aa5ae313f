package io.moldau.broker.registry.api;

import io.moldau.broker.admin.route.ApiException;
import io.moldau.broker.http.MemoryShortageException;
import io.moldau.broker.registry.subject.RegistryError;
import io.moldau.broker.registry.subject.RegistryException;
import io.moldau.broker.traffic.DurationHistogram;
import io.moldau.broker.traffic.DurationStats;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.NullMarked;

/// Counts the requests of the registry by the templates of their routes, which name no subject.
/// Thread-safe.
@NullMarked
final class RequestStats {
    /// The route of a request that was rejected before its route was known.
    static final String NO_ROUTE = "other";

    record Failure(String route, int code) {}

    private final Map<String, DurationHistogram> times = new ConcurrentHashMap<>();
    private final Map<Failure, LongAdder> failures = new ConcurrentHashMap<>();

    void onHandled(String route, long nanos) {
        times.computeIfAbsent(route, _ -> new DurationHistogram()).add(nanos);
    }

    void onFailed(String route, RuntimeException cause) {
        failures.computeIfAbsent(new Failure(route, codeOf(cause)), _ -> new LongAdder())
                .increment();
    }

    /// Returns the `error_code` of the response.
    static int codeOf(RuntimeException cause) {
        return switch (cause) {
            case RegistryException rejection -> rejection.code();
            case ApiException denial when denial.status() == 401 || denial.status() == 403 ->
                    denial.status() * 100 + 1;
            case ApiException rejection -> rejection.status();
            case MemoryShortageException _ -> RegistryError.BUSY.with("").code();
            default -> 500;
        };
    }

    Map<String, DurationStats> times() {
        var snapshots = new TreeMap<String, DurationStats>();
        times.forEach((route, histogram) -> snapshots.put(route, histogram.snapshot()));
        return snapshots;
    }

    List<Map.Entry<Failure, Long>> failures() {
        return failures.entrySet().stream()
                .map(each -> Map.entry(each.getKey(), each.getValue().sum()))
                .sorted(
                        Map.Entry.comparingByKey(
                                Comparator.comparing(Failure::route)
                                        .thenComparingInt(Failure::code)))
                .toList();
    }
}

package io.moldau.broker.traffic;

import java.util.EnumMap;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReferenceArray;
import org.apache.kafka.common.protocol.ApiKeys;

/// Request latency histograms by API and by processing phase. Thread-safe.
public final class RequestTimes {
    private static final int IDS = ApiKeys.values().length + 64;

    /// Indexed by API key id. An entry is created for the first request of its API.
    private final AtomicReferenceArray<OfApi> byApi = new AtomicReferenceArray<>(IDS);

    private static final class OfApi {
        private final Durations queued = new Durations();
        private final Durations handled = new Durations();
        private final Durations answered = new Durations();
        private final Durations total = new Durations();
    }

    /// The latencies of one API by phase.
    ///
    /// @param queued the wait for the connection's earlier requests, before processing started
    /// @param handled the time until the response was ready, including waits for the disk, other
    ///     nodes or new records
    /// @param answered the time that the response waited for earlier responses and for the socket
    /// @param total the time from the last byte of the request until the response was written to
    ///     the socket
    public record Figures(
            DurationFigures queued,
            DurationFigures handled,
            DurationFigures answered,
            DurationFigures total) {}

    /// Records a completed request. All timestamps are in nanoseconds from the same clock.
    public void add(
            ApiKeys api, long arrived, long begun, long answerKnown, long answerHandedOver) {
        var times = of(api);
        times.queued.add(begun - arrived);
        times.handled.add(answerKnown - begun);
        times.answered.add(answerHandedOver - answerKnown);
        times.total.add(answerHandedOver - arrived);
    }

    private OfApi of(ApiKeys api) {
        var known = byApi.get(api.id);
        if (known != null) {
            return known;
        }
        var made = new OfApi();
        return byApi.compareAndSet(api.id, null, made) ? made : byApi.get(api.id);
    }

    /// Returns the latencies of every API that has received a request.
    public Map<ApiKeys, Figures> read() {
        var all = new EnumMap<ApiKeys, Figures>(ApiKeys.class);
        for (var api : ApiKeys.values()) {
            var times = byApi.get(api.id);
            if (times != null) {
                all.put(
                        api,
                        new Figures(
                                times.queued.figures(),
                                times.handled.figures(),
                                times.answered.figures(),
                                times.total.figures()));
            }
        }
        return all;
    }
}

package io.moldau.broker.jmx;

import io.moldau.broker.api.AllTopicsResponse;
import io.moldau.broker.traffic.ClientObserver;
import io.moldau.broker.traffic.ClientObserver.ConnectionEvent;
import io.moldau.broker.traffic.DurationHistogram;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.Collectors;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;

/// Counts what only the MBeans report about requests and connections. Thread-safe.
final class ClientCounters implements ClientObserver {
    /// A size is recorded as one microsecond per byte, which gives buckets from 10 bytes to 50 MB.
    static final double BYTES_PER_SECOND = 1e6;

    final Map<ApiKeys, ApiCounters> apis = new ConcurrentHashMap<>();
    final Map<String, ListenerCounters> listeners;

    static final class ApiCounters {
        final Map<Short, LongAdder> versions = new ConcurrentHashMap<>();
        final Map<Errors, LongAdder> errors = new ConcurrentHashMap<>();
        final LongAdder inProgress = new LongAdder();
        final DurationHistogram sizes = new DurationHistogram();
        final DurationHistogram throttleTimes = new DurationHistogram();
    }

    static final class ListenerCounters {
        final Map<ConnectionEvent, LongAdder> events = new ConcurrentHashMap<>();
        final LongAdder requests = new LongAdder();
        final LongAdder responses = new LongAdder();
        final LongAdder bytesIn = new LongAdder();
        final LongAdder bytesOut = new LongAdder();
    }

    ClientCounters(List<String> listenerNames) {
        listeners =
                listenerNames.stream()
                        .collect(Collectors.toMap(name -> name, _ -> new ListenerCounters()));
    }

    ApiCounters of(ApiKeys api) {
        var counters = apis.get(api);
        return counters != null ? counters : apis.computeIfAbsent(api, _ -> new ApiCounters());
    }

    /// Reads first, because `computeIfAbsent` may lock even if the key is present.
    static <K> LongAdder counter(Map<K, LongAdder> counters, K key) {
        var counter = counters.get(key);
        return counter != null ? counter : counters.computeIfAbsent(key, _ -> new LongAdder());
    }

    @Override
    public void onConnection(String listener, ConnectionEvent event) {
        counter(listeners.get(listener).events, event).increment();
    }

    @Override
    public void onStarted(String listener, ApiKeys api, short version, int requestBytes) {
        var counters = of(api);
        // A raw token after SaslHandshake v0 has a negative pseudo-version.
        counter(counters.versions, (short) Math.max(0, version)).increment();
        counters.inProgress.increment();
        counters.sizes.add(TimeUnit.MICROSECONDS.toNanos(requestBytes));
        var traffic = listeners.get(listener);
        traffic.requests.increment();
        traffic.bytesIn.add((long) Integer.BYTES + requestBytes);
    }

    @Override
    public void onCompleted(ApiKeys api, long throttleMs) {
        var counters = of(api);
        counters.inProgress.decrement();
        counters.throttleTimes.add(TimeUnit.MILLISECONDS.toNanos(throttleMs));
    }

    @Override
    public void onResponse(String listener, ApiKeys api, ApiMessage response, long bytes) {
        var errors = of(api).errors;
        if (response instanceof AllTopicsResponse all && all.encodedTopics() != null) {
            all.countErrors((error, count) -> counter(errors, error).add(count));
        } else {
            ErrorCodes.forEach(
                    response, code -> counter(errors, Errors.forCode((short) code)).increment());
        }
        var traffic = listeners.get(listener);
        traffic.responses.increment();
        traffic.bytesOut.add(bytes);
    }
}

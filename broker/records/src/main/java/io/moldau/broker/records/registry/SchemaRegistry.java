package io.moldau.broker.records.registry;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import com.github.benmanes.caffeine.cache.Expiry;
import io.moldau.broker.records.schema.Schema;
import io.moldau.broker.records.schema.SchemaParser;
import io.moldau.broker.records.value.CodecException;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// The schemas of a registry, with a bounded cache. Thread-safe.
///
/// A lookup runs in the background for up to [#TIMEOUT]. Its caller can stop waiting after
/// [#SHORT_WAIT], and a later caller then finds the result.
public final class SchemaRegistry implements AutoCloseable {
    public static final Duration TIMEOUT = Duration.ofSeconds(10);

    private static final Duration SHORT_WAIT = Duration.ofMillis(700);

    /// How long a failure is remembered.
    private static final Duration SHORT_LIFETIME = Duration.ofSeconds(3);

    /// A registry that has lost its data assigns the same ids again.
    private static final Duration LIFETIME = Duration.ofMinutes(10);

    private static final int CACHED_CHARS_MAX = 5 << 20;
    private static final int ENTRY_CHARS = 1_000;
    private static final int LOOKUPS_MAX = 16;

    /// The result of a lookup: a schema or a failure.
    private record Entry(
            @Nullable Schema schema,
            @Nullable CodecException failure,
            int chars,
            Duration lifetime) {}

    private record Lookup(long startNanos, CompletableFuture<Entry> result) {}

    private final RegistryConfig config;
    private final RegistryHttp http;

    /// The keys are ids and GUIDs.
    private final Cache<Object, Entry> cache =
            Caffeine.newBuilder()
                    .executor(Runnable::run)
                    .maximumWeight(CACHED_CHARS_MAX)
                    .weigher((Object _, Entry entry) -> ENTRY_CHARS + entry.chars())
                    .expireAfter(Expiry.writing((Object _, Entry entry) -> entry.lifetime()))
                    .build();

    /// In the order of their start. Guarded by `this`.
    private final LinkedHashMap<Object, Lookup> running = new LinkedHashMap<>();

    /// The last failure of the registry as a whole, with which other lookups fail for a moment.
    /// Otherwise each id of a topic would wait for the timeout. Guarded by `this`.
    private @Nullable RegistryUnavailableException outage;

    private long outageEndNanos;

    public SchemaRegistry(RegistryConfig config) {
        this.config = config;
        http = new RegistryHttp(config);
    }

    /// @param id an `Integer`, or a `UUID` for a GUID
    /// @param keepWaiting called after a short wait; false ends the call with an exception
    /// @throws CodecException if there is no such schema, or it is invalid
    /// @throws RegistryUnavailableException if that is unknown
    public Schema byId(Object id, BooleanSupplier keepWaiting) {
        var entry = cache.getIfPresent(id);
        if (entry == null) {
            entry = await(id, keepWaiting);
        }
        if (entry.failure() != null) {
            throw entry.failure();
        }
        return entry.schema();
    }

    /// Returns the schema id of a subject's latest version. It is not cached.
    public int latestId(String subject) {
        return new SchemaDownload(http, System.nanoTime() + TIMEOUT.toNanos()).latestId(subject);
    }

    private Entry await(Object key, BooleanSupplier keepWaiting) {
        Lookup lookup;
        long oldestStartNanos;
        synchronized (this) {
            if (outage != null && System.nanoTime() - outageEndNanos < 0) {
                throw outage;
            }
            lookup = running.containsKey(key) ? running.get(key) : start(key);
            oldestStartNanos = running.firstEntry().getValue().startNanos();
        }
        try {
            try {
                // From the oldest lookup, so that the waits for several ids do not add up.
                long waitNanos = oldestStartNanos + SHORT_WAIT.toNanos() - System.nanoTime();
                return lookup.result().get(waitNanos, TimeUnit.NANOSECONDS);
            } catch (TimeoutException _) {
                if (keepWaiting.getAsBoolean()) {
                    return lookup.result().get();
                }
                throw notResponding();
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            throw notResponding();
        } catch (ExecutionException bug) {
            throw new IllegalStateException("cannot look up a schema", bug.getCause());
        }
    }

    private Lookup start(Object key) {
        if (running.size() >= LOOKUPS_MAX) {
            throw notResponding();
        }
        long startNanos = System.nanoTime();
        var result =
                CompletableFuture.supplyAsync(
                        () -> lookUp(key, startNanos + TIMEOUT.toNanos()),
                        task -> Thread.ofPlatform().daemon().name("schema-lookup").start(task));
        var lookup = new Lookup(startNanos, result);
        running.put(key, lookup);
        return lookup;
    }

    private Entry lookUp(Object key, long deadlineNanos) {
        try {
            var entry = download(key, deadlineNanos);
            cache.put(key, entry);
            return entry;
        } finally {
            synchronized (this) {
                running.remove(key);
            }
        }
    }

    private Entry download(Object key, long deadlineNanos) {
        var download = new SchemaDownload(http, deadlineNanos);
        try {
            var source =
                    key instanceof UUID
                            ? download.read("schemas/guids/" + key, "schema with the GUID " + key)
                            : download.read("schemas/ids/" + key, "schema with the id " + key);
            return new Entry(SchemaParser.parse(source), null, source.chars(), LIFETIME);
        } catch (CodecException failure) {
            if (failure instanceof RegistryUnavailableException unavailable) {
                synchronized (this) {
                    outage = unavailable;
                    outageEndNanos = System.nanoTime() + SHORT_LIFETIME.toNanos();
                }
            }
            return new Entry(null, failure, 0, SHORT_LIFETIME);
        }
    }

    private RegistryUnavailableException notResponding() {
        return new RegistryUnavailableException(
                "The schema registry at %s has not responded yet. Try again."
                        .formatted(config.urls().getFirst()));
    }

    @Override
    public void close() {
        http.close();
    }
}

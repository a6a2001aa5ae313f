package io.moldau.broker.records.registry;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import com.github.benmanes.caffeine.cache.Expiry;
import io.moldau.broker.records.registry.SchemaDownload.Version;
import io.moldau.broker.records.schema.Schema;
import io.moldau.broker.records.schema.SchemaParser;
import io.moldau.broker.records.value.CodecException;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Reads the schemas of a registry, with a bounded cache. Thread-safe.
///
/// A lookup runs in the background for up to [#TIMEOUT]. Its caller can stop waiting after
/// [#SHORT_WAIT], and a later caller then finds the result.
public final class CachingRegistryClient implements AutoCloseable {
    public static final Duration TIMEOUT = Duration.ofSeconds(10);

    private static final Duration SHORT_WAIT = Duration.ofMillis(700);

    /// How long a failure is remembered, and that a schema is in no subject of a topic.
    private static final Duration SHORT_LIFETIME = Duration.ofSeconds(3);

    /// A registry that has lost its data assigns the same ids again.
    private static final Duration LIFETIME = Duration.ofMinutes(10);

    private static final int CACHED_CHARS_MAX = 5 << 20;
    private static final int ENTRY_CHARS = 1_000;
    private static final int LOOKUPS_MAX = 16;

    /// The result of a lookup, which may be a [CodecException].
    private record Entry(Object result, int chars, Duration lifetime) {}

    private record SchemaKey(Object id, String subject) {}

    private record SubjectsKey(Object id, String subject, String topic) {}

    private record AssociationsKey(String subject) {}

    private record VersionKey(String subject, int version) {}

    private record Lookup(long startNanos, CompletableFuture<Entry> result) {}

    private final RegistryTransport transport;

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

    public CachingRegistryClient(RegistryConfig config) {
        this(new RegistryHttp(config));
    }

    public CachingRegistryClient(RegistryTransport transport) {
        this.transport = transport;
    }

    /// See [RegistryTransport#exists].
    public boolean exists() {
        return transport.exists();
    }

    /// @param id an `Integer`, or a `UUID` for a GUID
    /// @param subject selects the context of the id
    /// @param keepWaiting called after a short wait; false ends the call with an exception
    /// @throws CodecException if there is no such schema, or it is invalid
    /// @throws SchemaLookupException if that is unknown
    Schema schema(Object id, String subject, BooleanSupplier keepWaiting) {
        return (Schema)
                get(
                        new SchemaKey(id, subject),
                        keepWaiting,
                        download -> {
                            var source = download.schema(id, subject);
                            return new Entry(SchemaParser.parse(source), source.chars(), LIFETIME);
                        });
    }

    /// Returns the subjects that have the schema that [#schema] returns.
    List<String> subjects(Object id, String subject, String topic, BooleanSupplier keepWaiting) {
        return List.of(
                (String[])
                        get(
                                new SubjectsKey(id, subject, topic),
                                keepWaiting,
                                download -> {
                                    var subjects = download.subjects(id, subject);
                                    return new Entry(
                                            subjects.toArray(String[]::new),
                                            subjects.stream().mapToInt(String::length).sum(),
                                            hasTopic(subjects, topic) ? LIFETIME : SHORT_LIFETIME);
                                }));
    }

    /// Returns the subjects that serializers use in place of `TOPIC-key` or `TOPIC-value`.
    List<String> associatedWith(String subject, BooleanSupplier keepWaiting) {
        return List.of(
                (String[])
                        get(
                                new AssociationsKey(subject),
                                keepWaiting,
                                download -> {
                                    var subjects = download.associatedWith(subject);
                                    return new Entry(
                                            subjects.toArray(String[]::new),
                                            subjects.stream().mapToInt(String::length).sum(),
                                            LIFETIME);
                                }));
    }

    private static boolean hasTopic(List<String> subjects, String topic) {
        return subjects.stream()
                .anyMatch(name -> Subjects.withoutContext(name).startsWith(topic + "-"));
    }

    /// Returns the latest version of a subject, or without one, of the subject that its topic is
    /// associated with. It is not cached.
    Optional<Version> latest(String subject) {
        var download = download();
        return download.version(subject, "latest")
                .or(() -> {
                    var associated = download.associatedWith(subject);
                    if (!associated.isEmpty()) {
                        cache.invalidate(new AssociationsKey(subject)); // It may be new.
                    }
                    return onlyOf(associated, subject)
                            .flatMap(each -> download.version(each, "latest"));
                });
    }

    static Optional<String> onlyOf(List<String> associated, String subject) {
        if (associated.size() > 1) {
            throw new CodecException(
                    "In place of %s, the topic has several associated subjects. Select one."
                            .formatted(subject));
        }
        return associated.stream().findFirst();
    }

    /// Returns the schema id of a version, or empty if it was deleted.
    Optional<Integer> idOf(String subject, int version) {
        var found =
                (Optional<?>)
                        get(
                                new VersionKey(subject, version),
                                () -> true,
                                download ->
                                        new Entry(download.version(subject, version), 0, LIFETIME));
        return found.map(Version.class::cast).map(Version::id);
    }

    /// Sends a request whose response is not cached.
    public RegistryTransport.Response send(String method, String path, @Nullable String body) {
        return transport.send(method, path, body, System.nanoTime() + TIMEOUT.toNanos());
    }

    private SchemaDownload download() {
        return new SchemaDownload(transport, System.nanoTime() + TIMEOUT.toNanos());
    }

    private Object get(
            Object key, BooleanSupplier keepWaiting, Function<SchemaDownload, Entry> reader) {
        var entry = cache.getIfPresent(key);
        if (entry == null) {
            entry = await(key, keepWaiting, reader);
        }
        if (entry.result() instanceof CodecException failure) {
            throw failure;
        }
        return entry.result();
    }

    private Entry await(
            Object key, BooleanSupplier keepWaiting, Function<SchemaDownload, Entry> reader) {
        Lookup lookup;
        long oldestStartNanos;
        synchronized (this) {
            if (outage != null && System.nanoTime() - outageEndNanos < 0) {
                throw outage;
            }
            lookup = running.containsKey(key) ? running.get(key) : start(key, reader);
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

    private Lookup start(Object key, Function<SchemaDownload, Entry> reader) {
        if (running.size() >= LOOKUPS_MAX) {
            throw notResponding();
        }
        long startNanos = System.nanoTime();
        var result =
                CompletableFuture.supplyAsync(
                        () -> lookUp(key, reader),
                        task -> Thread.ofPlatform().daemon().name("schema-lookup").start(task));
        var lookup = new Lookup(startNanos, result);
        running.put(key, lookup);
        return lookup;
    }

    private Entry lookUp(Object key, Function<SchemaDownload, Entry> reader) {
        try {
            var entry = read(reader);
            cache.put(key, entry);
            return entry;
        } finally {
            synchronized (this) {
                running.remove(key);
            }
        }
    }

    private Entry read(Function<SchemaDownload, Entry> reader) {
        try {
            return reader.apply(download());
        } catch (CodecException failure) {
            if (failure instanceof RegistryUnavailableException unavailable
                    && unavailable.isOutage) {
                synchronized (this) {
                    outage = unavailable;
                    outageEndNanos = System.nanoTime() + SHORT_LIFETIME.toNanos();
                }
            }
            return new Entry(failure, 0, SHORT_LIFETIME);
        }
    }

    private RegistryUnavailableException notResponding() {
        return new RegistryUnavailableException(
                "%s has not responded yet. Try again.".formatted(transport.name()), false);
    }

    @Override
    public void close() {
        transport.close();
    }
}

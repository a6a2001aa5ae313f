package io.moldau.broker.records.registry;

import static io.moldau.broker.records.value.CodecException.quote;

import io.moldau.broker.admin.model.RecordModel.DataFormat;
import io.moldau.broker.records.registry.SchemaDownload.Version;
import io.moldau.broker.records.schema.Schema;
import io.moldau.broker.records.value.CodecException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/// The registry as the keys or the values of one topic use it. Not thread-safe.
///
/// The topic's subjects are `TOPIC-key` or `TOPIC-value`, and `TOPIC-TYPE` for a schema that has
/// that type, in any context.
@NullMarked
public final class TopicSchemas {
    /// How long a result is used without the shared cache and the access check.
    private static final long RECENT_NANOS = TimeUnit.SECONDS.toNanos(1);

    private static final int RECENT_MAX = 100;

    /// The earlier versions of a subject in which its types are looked for.
    private static final int VERSIONS_MAX = 20;

    public record Registered(int id, Schema schema) {}

    private final CachingRegistryClient registry;
    private final String topic;
    private final String part;
    private final String subject;
    private final BooleanSupplier keepWaiting;
    private final @Nullable Predicate<List<String>> mayUseOthers;

    /// By id: the schema, or the failure.
    private final Map<Object, Object> recent = new HashMap<>();

    private final Map<Object, Object> recentOwn = new HashMap<>();
    private long recentStartNanos = System.nanoTime();

    /// @param part `key` or `value`
    /// @param keepWaiting called if the registry is slow; false ends the call with an exception
    /// @param mayUseOthers whether the user may use a schema of these other topics, or for an empty
    ///   list any schema. Null if the registry's login is the user's own.
    public TopicSchemas(
            CachingRegistryClient registry,
            String topic,
            String part,
            BooleanSupplier keepWaiting,
            @Nullable Predicate<List<String>> mayUseOthers) {
        this(registry, "", topic, part, keepWaiting, mayUseOthers);
    }

    private TopicSchemas(
            CachingRegistryClient registry,
            String context,
            String topic,
            String part,
            BooleanSupplier keepWaiting,
            @Nullable Predicate<List<String>> mayUseOthers) {
        this.registry = registry;
        this.topic = topic;
        this.part = part;
        this.subject = context + topic + "-" + part;
        this.keepWaiting = keepWaiting;
        this.mayUseOthers = mayUseOthers;
    }

    /// @param context a prefix such as `:.shop:`, or an empty one for the default context
    public TopicSchemas inContext(String context) {
        return new TopicSchemas(registry, context, topic, part, keepWaiting, mayUseOthers);
    }

    /// See [RegistryTransport#exists].
    public boolean hasRegistry() {
        return registry.exists();
    }

    public String topic() {
        return topic;
    }

    /// Returns `TOPIC-key` or `TOPIC-value`, after the prefix of its context.
    public String subject() {
        return subject;
    }

    /// Returns the schema that a record or a user names.
    ///
    /// @param id an `Integer`, or a `UUID` for a GUID
    /// @throws CodecException if there is no such schema, or the user may not use it
    public Schema byId(Object id) {
        return remembered(id, false);
    }

    /// Like [#byId], but only for a schema of the topic's subjects.
    public Schema ownById(Object id) {
        return remembered(id, true);
    }

    private Schema remembered(Object id, boolean mustBeOwn) {
        var results = mustBeOwn ? recentOwn : recent;
        long nowNanos = System.nanoTime();
        if (nowNanos - recentStartNanos > RECENT_NANOS || results.size() > RECENT_MAX) {
            recent.clear();
            recentOwn.clear();
            recentStartNanos = nowNanos;
        }
        var result = results.get(id);
        if (result == null) {
            try {
                result = mustBeOwn ? own(id) : permitted(id, subject);
            } catch (RegistryUnavailableException unavailable) {
                throw unavailable;
            } catch (CodecException failure) {
                result = failure;
            }
            results.put(id, result);
        }
        if (result instanceof CodecException failure) {
            throw failure;
        }
        return (Schema) result;
    }

    private Schema own(Object id) {
        var subjects = registry.subjects(id, subject, topic, keepWaiting);
        if (subjects.isEmpty()) {
            throw unknown(id);
        }
        boolean mayBeOwn =
                subjects.stream()
                        .map(Subjects::withoutContext)
                        .anyMatch(name -> name.startsWith(topic + "-"));
        if (!Subjects.topics(subjects, List.of(part)).contains(topic)
                && !(mayBeOwn && Subjects.topics(subjects, requireTypeNames(id)).contains(topic))) {
            throw new CodecException(
                    "The %s seems to name schema %s, which is in no subject of topic %s. Select its format to decode it."
                            .formatted(part, id, topic));
        }
        return registry.schema(id, subject, keepWaiting);
    }

    private Schema permitted(Object id, String lookupSubject) {
        if (mayUseOthers != null && !mayUseOthers.test(List.of())) {
            var subjects = registry.subjects(id, lookupSubject, topic, keepWaiting);
            var topics = new ArrayList<>(Subjects.topics(subjects, List.of("key", "value")));
            if (!topics.contains(topic)) {
                topics.addAll(Subjects.topics(subjects, typeNames(id, lookupSubject)));
            }
            if (!topics.contains(topic) && !mayUseOthers.test(topics)) {
                throw subjects.isEmpty()
                        ? unknown(id)
                        : new CodecException(
                                "Schema %s is in no subject of a topic that you may read. Use moldau consume or moldau produce with your own login for the registry."
                                        .formatted(id));
            }
        }
        return registry.schema(id, lookupSubject, keepWaiting);
    }

    private static CodecException unknown(Object id) {
        return new CodecException(
                "The schema registry has no schema with the %s %s in a subject."
                        .formatted(id instanceof Integer ? "id" : "GUID", id));
    }

    /// Like [#typeNames], but fails if the registry withholds the schema.
    private List<String> requireTypeNames(Object id) {
        try {
            return registry.schema(id, subject, keepWaiting).typeNames();
        } catch (SchemaLookupException unknown) {
            throw unknown;
        } catch (CodecException _) {
            return List.of();
        }
    }

    /// Hides why a schema is invalid, because that message may quote it.
    private List<String> typeNames(Object id, String lookupSubject) {
        try {
            return registry.schema(id, lookupSubject, keepWaiting).typeNames();
        } catch (RegistryUnavailableException unavailable) {
            throw unavailable;
        } catch (CodecException _) {
            return List.of();
        }
    }

    /// Returns the latest version of a subject that the user has selected.
    public Registered latest(String selected) {
        return registered(
                registry.latest(selected).orElseThrow(() -> noSubject(selected)).id(), selected);
    }

    /// Returns the format of the latest version of [#subject], or empty if there is none.
    public Optional<DataFormat> findFormat() {
        return registry.latest(subject).map(version -> permitted(version.id(), subject).format());
    }

    /// Returns the latest version of `TOPIC-key` or `TOPIC-value`, for data that names no type.
    public Registered latestOfOnlyType() {
        var version = registry.latest(subject).orElseThrow(() -> noSubject(subject));
        var latest = registered(version.id(), subject);
        var types = latest.schema().typeNames();
        for (int id : recentIds(version).toList()) {
            var others = typeNames(id, subject);
            if (!others.isEmpty()
                    && !types.isEmpty()
                    && others.stream().noneMatch(types::contains)) {
                throw new CodecException(
                        "The subject %s has several types, such as %s and %s, and the data names none. Select a schema by its id, or the subject for its latest version."
                                .formatted(quote(subject), types.getFirst(), others.getFirst()));
            }
        }
        return latest;
    }

    /// Returns the latest schema that has a type, in the subjects of Confluent's three strategies.
    /// Its id is resolved as the topic's consumers resolve it.
    public Registered latestWith(String type) {
        var context = Subjects.context(subject);
        for (var name : List.of(subject, context + topic + "-" + type, context + type)) {
            var found =
                    registry.latest(name).stream()
                            .flatMap(this::recentIds)
                            .filter(id -> typeNames(id, subject).contains(type))
                            .findFirst();
            if (found.isPresent()) {
                return registered(found.get(), subject);
            }
        }
        throw new CodecException(
                "The schema registry has no schema with the type %s for topic %s. Register one in the subject %s."
                        .formatted(quote(type), topic, quote(subject)));
    }

    private Registered registered(int id, String lookupSubject) {
        return new Registered(id, permitted(id, lookupSubject));
    }

    /// Returns the schema ids of a version and of those before it.
    private Stream<Integer> recentIds(Version latest) {
        return Stream.concat(
                Stream.of(latest.id()),
                IntStream.iterate(latest.number() - 1, number -> number > 0, number -> number - 1)
                        .limit(VERSIONS_MAX)
                        .boxed()
                        .flatMap(number -> registry.idOf(latest.subject(), number).stream()));
    }

    private static CodecException noSubject(String name) {
        return new CodecException("The schema registry has no subject %s.".formatted(quote(name)));
    }
}

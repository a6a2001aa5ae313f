package io.moldau.broker.records.registry;

import static io.moldau.broker.records.value.CodecException.quote;

import io.moldau.broker.admin.model.RecordModel.DataFormat;
import io.moldau.broker.admin.model.SchemaModel.PartSubjects;
import io.moldau.broker.records.registry.SchemaDownload.Version;
import io.moldau.broker.records.schema.Schema;
import io.moldau.broker.records.value.CodecException;
import io.moldau.broker.records.value.RecordPart;
import io.moldau.broker.validation.rule.ValidationRule;
import io.moldau.broker.validation.rule.ValidationRule.Strategy;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/// The registry as the keys or the values of one topic use it. Not thread-safe.
///
/// The topic's subjects are `TOPIC-key` or `TOPIC-value`, and `TOPIC-TYPE` for a schema that has
/// that type. An alias or an association links other subjects to it, which keep their own
/// permissions. [Subjects#contextOfId] decides the context of an id.
@NullMarked
public final class TopicSchemas {
    /// How long a result is used without the shared cache and the access check.
    private static final long RECENT_NANOS = TimeUnit.SECONDS.toNanos(1);

    private static final int RECENT_MAX = 100;

    /// The earlier versions of a subject in which its types are looked for.
    private static final int VERSIONS_MAX = 20;

    public record Registered(int id, Schema schema) {}

    /// What the user may do with a registry whose login is not the user's own.
    ///
    /// @param mayUseOthers whether the user may use a schema of these other topics, or for an empty
    ///   list any schema
    /// @param mayDescribe whether the user may use a linked subject
    public record Permissions(Predicate<List<String>> mayUseOthers, Predicate<String> mayDescribe) {
        /// The registry checks the user's own login.
        public static final Permissions ALL = new Permissions(_ -> true, _ -> true);
    }

    private final TopicRegistry source;
    private final CachingRegistryClient registry;
    private final String topic;
    private final RecordPart part;
    private final BooleanSupplier keepWaiting;
    private final Permissions permissions;

    /// By id: the schema, or the failure.
    private final Map<Object, Object> recent = new HashMap<>();

    private final Map<Object, Object> recentOwn = new HashMap<>();
    private long recentStartNanos = System.nanoTime();

    /// @param keepWaiting called if the registry is slow; false ends the call with an exception
    public TopicSchemas(
            TopicRegistry source,
            RecordPart part,
            BooleanSupplier keepWaiting,
            Permissions permissions) {
        this.source = source;
        this.registry = source.client();
        this.topic = source.topic();
        this.part = part;
        this.keepWaiting = keepWaiting;
        this.permissions = permissions;
    }

    /// See [RegistryTransport#exists].
    public boolean hasRegistry() {
        return registry.exists();
    }

    public String topic() {
        return topic;
    }

    /// Returns empty if only the registry can tell.
    public Optional<PartSubjects> known() {
        return source.subjects().map(part::of);
    }

    /// Returns empty if the topic validates nothing, or that is unknown.
    public Optional<ValidationRule> validation() {
        return source.validation();
    }

    private String context() {
        return source.context();
    }

    /// Returns `TOPIC-key` or `TOPIC-value`, after the prefix of its context.
    private String ownSubject() {
        return context() + topic + "-" + part.label();
    }

    /// Returns the subject that encodes new records, as far as the cluster knows it.
    public String subject() {
        return known().filter(known -> known.current().size() == 1)
                .map(known -> known.current().getFirst())
                .orElseGet(this::ownSubject);
    }

    private List<String> allSubjects() {
        return known().map(PartSubjects::all)
                .orElseGet(() ->
                        Stream.concat(
                                        Stream.of(ownSubject()),
                                        registry.associatedWith(ownSubject(), keepWaiting).stream())
                                .toList());
    }

    /// Returns the subject or context under which the topic's readers look up an id.
    private String scopeOf(Object id) {
        var own = ownSubject();
        if (id instanceof UUID) {
            return own;
        }
        var subjects = allSubjects();
        Predicate<String> hasId =
                subject ->
                        Subjects.hasId(
                                subject,
                                own,
                                scope -> registry.subjects(id, scope, topic, keepWaiting));
        var context = Subjects.contextOfId(subjects, context(), hasId);
        if (!context.isEmpty()) {
            return context;
        }
        // For the topic's own name, the registry also searches the subjects of that name in other
        // contexts, which a producer can have selected with its URL.
        return subjects.stream()
                        .filter(each -> !each.equals(own) && Subjects.context(each).isEmpty())
                        .anyMatch(hasId)
                ? Subjects.scope(context)
                : own;
    }

    /// Returns those of a schema's subjects that an alias, an association or the validation's
    /// strategy links to the topic.
    private List<String> linked(List<String> subjects, Object id, String scope) {
        var linked = new ArrayList<>(allSubjects());
        if (validation().map(part::strategyIn).orElse(null) == Strategy.RECORD_NAME) {
            typeNames(id, scope).forEach(type -> linked.add(context() + type));
        }
        linked.retainAll(subjects);
        return linked;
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
                result = mustBeOwn ? own(id) : permitted(id, scopeOf(id));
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
        var scope = scopeOf(id);
        var subjects = registry.subjects(id, scope, topic, keepWaiting);
        if (subjects.isEmpty()) {
            throw unknown(id);
        }
        boolean mayBeOwn =
                subjects.stream()
                        .map(Subjects::withoutContext)
                        .anyMatch(name -> name.startsWith(topic + "-"));
        if (Subjects.topics(subjects, List.of(part.label())).contains(topic)
                || (mayBeOwn
                        && Subjects.topics(subjects, requireTypeNames(id, scope))
                                .contains(topic))) {
            return registry.schema(id, scope, keepWaiting);
        }
        if (linked(subjects, id, scope).isEmpty()) {
            throw new CodecException(
                    "The %s seems to name schema %s, which is in no subject of topic %s. Select its format to decode it."
                            .formatted(part.label(), id, topic));
        }
        return permitted(id, scope);
    }

    private Schema permitted(Object id, String lookupSubject) {
        if (!permissions.mayUseOthers().test(List.of())) {
            var subjects = registry.subjects(id, lookupSubject, topic, keepWaiting);
            var topics = new ArrayList<>(Subjects.topics(subjects, List.of("key", "value")));
            if (!topics.contains(topic)) {
                topics.addAll(Subjects.topics(subjects, typeNames(id, lookupSubject)));
            }
            if (!topics.contains(topic)
                    && !permissions.mayUseOthers().test(topics)
                    && linked(subjects, id, lookupSubject).stream()
                            .noneMatch(permissions.mayDescribe())) {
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
        return new UnknownSchemaException(
                "The schema registry has no schema with the %s %s in a subject."
                        .formatted(id instanceof Integer ? "id" : "GUID", id));
    }

    /// Like [#typeNames], but fails if the registry withholds the schema.
    private List<String> requireTypeNames(Object id, String scope) {
        try {
            return registry.schema(id, scope, keepWaiting).typeNames();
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

    /// Returns the latest version of a subject that the user has selected. Without a prefix, it is
    /// in the topic's context.
    public Registered latest(String selected) {
        var name = qualified(selected);
        var version = registry.latest(name).orElseThrow(() -> noSubject(name));
        return registered(version.id(), version.subject());
    }

    /// Returns the name of a subject that the user has selected, with the prefix of its context.
    public String qualified(String selected) {
        return Subjects.context(selected).isEmpty()
                        && known().stream().noneMatch(each -> each.all().contains(selected))
                ? context() + selected
                : selected;
    }

    private Optional<Version> latestVersion() {
        var own = ownSubject();
        // The registry would prefer the topic's name in another context to an association.
        return known().flatMap(known -> CachingRegistryClient.onlyOf(known.current(), own))
                .filter(name -> !name.equals(own))
                .flatMap(name -> registry.latest(name).filter(each -> each.subject().equals(name)))
                .or(() -> registry.latest(own));
    }

    private Version requireLatestVersion() {
        return latestVersion()
                .orElseThrow(() ->
                        new CodecException(
                                "The schema registry has no subject %s. Register it, or select another subject or a schema id."
                                        .formatted(quote(subject()))));
    }

    /// Returns true if the topic has a subject for this part. The cluster knows those of its own
    /// registry even if no node serves it.
    public boolean hasSubject() {
        return known().map(known -> !known.current().isEmpty())
                .orElseGet(() -> hasRegistry() && latestVersion().isPresent());
    }

    /// Returns the format of the latest version of [#subject], or empty if there is none.
    public Optional<DataFormat> findFormat() {
        return latestVersion()
                .map(version -> registered(version.id(), version.subject()).schema().format());
    }

    /// Returns the latest version of [#subject].
    public Registered latest() {
        var version = requireLatestVersion();
        return registered(version.id(), version.subject());
    }

    /// Like [#latest()], for data that names no type.
    public Registered latestOfOnlyType() {
        var version = requireLatestVersion();
        var latest = registered(version.id(), version.subject());
        var types = latest.schema().typeNames();
        for (int id : recentIds(version).toList()) {
            var others = typeNames(id, version.subject());
            if (!others.isEmpty()
                    && !types.isEmpty()
                    && others.stream().noneMatch(types::contains)) {
                throw new CodecException(
                        "The subject %s has several types, such as %s and %s, and the data names none. Select a schema by its id, or the subject for its latest version."
                                .formatted(
                                        quote(version.subject()),
                                        types.getFirst(),
                                        others.getFirst()));
            }
        }
        return latest;
    }

    /// Returns the latest schema that has a type, in the subjects of Confluent's three strategies.
    /// Its id is resolved as the topic's consumers resolve it.
    public Registered latestWith(String type) {
        var context = context();
        for (var latest :
                List.<Supplier<Optional<Version>>>of(
                        this::latestVersion,
                        () -> registry.latest(context + topic + "-" + type),
                        () -> registry.latest(context + type))) {
            var found =
                    latest.get().stream()
                            .flatMap(this::recentIds)
                            .filter(id -> typeNames(id, scopeOf(id)).contains(type))
                            .findFirst();
            if (found.isPresent()) {
                return new Registered(found.get(), permitted(found.get(), scopeOf(found.get())));
            }
        }
        throw new CodecException(
                "The schema registry has no schema with the type %s for topic %s. Register one in the subject %s."
                        .formatted(quote(type), topic, quote(subject())));
    }

    /// Returns a schema of a subject. Rejects an id that the topic's readers would look up in
    /// another context.
    public Registered registered(int id, String subject) {
        var schema = permitted(id, subject);
        if (known().isPresent() && !isReadIn(Subjects.context(subject), id)) {
            throw new CodecException(
                    "The readers of topic %s would look up the id %s of the subject %s in another context, and misread the %s. Register the schema in %s."
                            .formatted(
                                    topic, id, quote(subject), part.label(), quote(ownSubject())));
        }
        return new Registered(id, schema);
    }

    private boolean isReadIn(String context, int id) {
        var scope = scopeOf(id);
        if (!Subjects.context(scope).isEmpty()) {
            return scope.equals(Subjects.scope(context));
        }
        return registry.subjects(id, scope, topic, keepWaiting).stream()
                .anyMatch(each -> Subjects.context(each).equals(context));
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

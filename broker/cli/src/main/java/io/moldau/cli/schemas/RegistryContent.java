package io.moldau.cli.schemas;

import io.moldau.broker.records.registry.Subjects;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.SequencedMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/// The subjects of a registry, as they are copied to another.
///
/// @param configs the configuration as a request would set it, by subject or context; the default
///   context has an empty name
/// @param modes those of subjects and of named contexts
/// @param associations by their names
/// @param maxIds the highest ID that each context is known to have assigned
/// @param leftOut why something of the registry is not here, by its name
@NullMarked
public record RegistryContent(
        NavigableMap<Name, Entry> versions,
        Map<String, Map<String, Object>> configs,
        Map<String, String> modes,
        Map<String, Association> associations,
        Map<String, Integer> maxIds,
        Map<String, String> leftOut) {
    /// Its settings apply to all contexts.
    public static final String ROOT = ":.__GLOBAL:";

    public static final List<String> CONTRACT_FIELDS = List.of("metadata", "ruleSet");

    public static final Set<String> SETTINGS =
            Set.of(
                    "compatibility",
                    "normalize",
                    "alias",
                    "validateFields",
                    "validateNewSchemas",
                    "validateRules",
                    "compatibilityPolicy",
                    "compatibilityGroup",
                    "defaultMetadata",
                    "overrideMetadata",
                    "defaultRuleSet",
                    "overrideRuleSet");

    public record Name(String subject, int version) implements Comparable<Name> {
        @Override
        public int compareTo(Name other) {
            int order = subject.compareTo(other.subject);
            return order != 0 ? order : Integer.compare(version, other.version);
        }

        @Override
        public String toString() {
            return "%s version %s".formatted(subject, version);
        }
    }

    /// @param schema the fields that define the schema: its type, text, references and any data
    ///   contract
    public record Entry(
            Name name,
            int id,
            @Nullable String guid,
            boolean isDeleted,
            Map<String, Object> schema) {
        /// @param json a version as the API returns it, or as `_schemas` has it
        static Entry of(Name name, Map<?, ?> json, @Nullable String guid, boolean isDeleted) {
            var schema = new TreeMap<String, Object>(Map.of("schemaType", "AVRO"));
            for (var field : List.of("schemaType", "schema", "references", "metadata", "ruleSet")) {
                var value = json.get(field);
                if (value != null && !value.equals(List.of())) {
                    schema.put(
                            field,
                            CONTRACT_FIELDS.contains(field) ? withoutDefaults(value) : value);
                }
            }
            return new Entry(name, RegistryClient.number(json.get("id")), guid, isDeleted, schema);
        }

        Entry deleted() {
            return new Entry(name, id, guid, true, schema);
        }

        /// An ID is unique within a context.
        String qualifiedId() {
            return Subjects.context(name.subject()) + id;
        }

        /// Returns the body that registers it.
        Map<String, Object> registration() {
            var body = new HashMap<String, Object>(schema);
            body.putAll(Map.of("id", id, "version", name.version()));
            if (guid != null) {
                body.put("guid", guid);
            }
            return body;
        }

        boolean hasContractOf(Entry other) {
            return CONTRACT_FIELDS.stream()
                    .allMatch(field ->
                            schema.getOrDefault(field, Map.of())
                                    .equals(other.schema.getOrDefault(field, Map.of())));
        }
    }

    public RegistryContent() {
        this(
                new TreeMap<>(),
                new TreeMap<>(),
                new TreeMap<>(),
                new TreeMap<>(),
                new TreeMap<>(Map.of("", 0)),
                new TreeMap<>());
    }

    public static boolean isContext(String name) {
        return Subjects.context(name).equals(name);
    }

    /// Returns metadata, a rule set or a rule without the members that some registries omit.
    public static Object withoutDefaults(Object json) {
        if (json instanceof List<?> rules) {
            return rules.stream().map(RegistryContent::withoutDefaults).toList();
        }
        if (!(json instanceof Map<?, ?> members)) {
            return json;
        }
        var result = new TreeMap<String, Object>();
        members.forEach((name, value) -> {
            if (value != null && !List.of("", false, List.of(), Map.of()).contains(value)) {
                result.put(
                        name.toString(),
                        name.toString().endsWith("Rules") ? withoutDefaults(value) : value);
            }
        });
        return result;
    }

    void put(Entry entry) {
        versions.put(entry.name(), entry);
        maxIds.merge(Subjects.context(entry.name().subject()), entry.id(), Math::max);
    }

    /// Returns the versions that a schema refers to, by the names that it gives them.
    public SequencedMap<String, Name> referencesOf(Entry entry) {
        var references = new LinkedHashMap<String, Name>();
        for (var each : (List<?>) entry.schema().getOrDefault("references", List.of())) {
            var json = (Map<?, ?>) each;
            var subject = qualify(entry.name().subject(), String.valueOf(json.get("subject")));
            int version = RegistryClient.number(json.get("version"));
            if (version == -1) {
                version =
                        versionsOf(subject).stream()
                                .filter(target -> !target.isDeleted())
                                .mapToInt(target -> target.name().version())
                                .max()
                                .orElse(-1);
            }
            references.putIfAbsent(String.valueOf(json.get("name")), new Name(subject, version));
        }
        return references;
    }

    public static String qualify(String parent, String subject) {
        var name = subject.replaceFirst("^:\\.:", "");
        return Subjects.context(name).isEmpty() ? Subjects.context(parent) + name : name;
    }

    /// Removes the versions that no client can parse, because they refer to one that is gone.
    void removeUnresolvable() {
        for (var entry : inOrderOfReferences()) {
            for (var target : referencesOf(entry).values()) {
                if (!versions.containsKey(target)) {
                    versions.remove(entry.name());
                    leftOut.put(
                            entry.name().toString(),
                            "It refers to %s, which the source lacks or hides from this user. It is left out, and its id stays unused."
                                    .formatted(target));
                }
            }
        }
    }

    void removeSubjects(Predicate<String> isRemoved) {
        versions.keySet().removeIf(name -> isRemoved.test(name.subject()));
        configs.keySet().removeIf(subject -> !subject.isEmpty() && isRemoved.test(subject));
        modes.keySet().removeIf(isRemoved);
        associations
                .values()
                .removeIf(each ->
                        isRemoved.test(each.subject())
                                || isRemoved.test(each.topic() + "-" + each.part()));
        leftOut.keySet()
                .removeIf(name -> isRemoved.test(name.replaceFirst(" version -?[0-9]+$", "")));
    }

    /// Includes those that have only settings.
    Set<String> subjects() {
        return names().filter(name -> !isContext(name))
                .collect(Collectors.toCollection(TreeSet::new));
    }

    /// Returns the prefixes of the default context, and of those with subjects or settings.
    Set<String> contexts() {
        return Stream.concat(Stream.of(""), names().map(Subjects::context))
                .filter(context -> !context.equals(ROOT))
                .collect(Collectors.toCollection(TreeSet::new));
    }

    private Stream<String> names() {
        return Stream.of(
                        versions.keySet().stream().map(Name::subject),
                        configs.keySet().stream(),
                        modes.keySet().stream())
                .flatMap(names -> names);
    }

    Map<String, Object> configOf(String name) {
        return configs.getOrDefault(name, Map.of());
    }

    public boolean isAlias(String subject) {
        return configOf(subject).containsKey("alias");
    }

    /// Removes the settings that Moldau lacks, so that the others of their subjects are still
    /// copied.
    void removeUnsupportedSettings() {
        configs.forEach((name, config) -> {
            var unsupported =
                    config.keySet().stream().filter(each -> !SETTINGS.contains(each)).toList();
            if (!unsupported.isEmpty()) {
                leftOut.put(
                        name,
                        "Moldau's schema registry does not support %s, which is left out."
                                .formatted(String.join(", ", unsupported)));
                unsupported.forEach(config::remove);
            }
        });
    }

    /// The modes of the default context and of [#ROOT] are not copied, because an operator stops
    /// the registrations in the source with them.
    void putMode(String name, @Nullable Object mode) {
        modes.compute(
                name,
                (_, _) ->
                        mode == null || name.isEmpty() || name.equals(ROOT)
                                ? null
                                : mode.toString());
    }

    Collection<Entry> versionsOf(String subject) {
        return versions.subMap(
                        new Name(subject, Integer.MIN_VALUE),
                        true,
                        new Name(subject, Integer.MAX_VALUE),
                        true)
                .values();
    }

    /// @param json as the API returns it, or as `_schemas` has it
    public void putConfig(String subject, Map<?, ?> json) {
        var config = new TreeMap<String, Object>();
        json.forEach((field, value) -> {
            var name = field.equals("compatibilityLevel") ? "compatibility" : field.toString();
            if (value != null
                    && !value.equals("")
                    && !Set.of("subject", "offset", "ts").contains(name)
                    && (!value.equals(false) || SETTINGS.contains(name))) {
                config.put(name, withoutDefaults(value));
            }
        });
        configs.compute(subject, (_, _) -> config.isEmpty() ? null : config);
    }

    /// Returns the versions, each after those that it refers to.
    List<Entry> inOrderOfReferences() {
        var ordered = new LinkedHashMap<Name, Entry>();
        var visited = new HashSet<Name>();
        versions.keySet().forEach(name -> addInOrder(name, visited, ordered));
        return List.copyOf(ordered.values());
    }

    private void addInOrder(Name name, Set<Name> visited, Map<Name, Entry> ordered) {
        var entry = versions.get(name);
        if (entry != null && visited.add(name)) {
            referencesOf(entry).values().forEach(each -> addInOrder(each, visited, ordered));
            ordered.put(name, entry);
        }
    }
}

package io.moldau.cli.apply;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/// Inspects the JSON of metadata and rule sets, in a version or in the settings of a subject.
@NullMarked
final class Contracts {
    /// The registry adds it to the metadata.
    private static final String VERSION_PROPERTY = "confluent:version";

    private Contracts() {}

    /// Returns the value as the registry stores it: with texts for flags, sorted tags, and the
    /// default kind and mode of each rule.
    static Object canonical(Object json) {
        return switch (json) {
            case Map<?, ?> members -> canonicalMembers(members);
            case List<?> items when items.stream().allMatch(Map.class::isInstance) ->
                    items.stream().map(item -> canonicalRule((Map<?, ?>) item)).toList();
            case List<?> texts -> texts.stream().map(String::valueOf).sorted().distinct().toList();
            default -> json.toString();
        };
    }

    private static Map<String, Object> canonicalMembers(Map<?, ?> members) {
        var result = new TreeMap<String, Object>();
        members.forEach((name, value) -> result.put(name.toString(), canonical(value)));
        return result;
    }

    private static Map<String, Object> canonicalRule(Map<?, ?> rule) {
        var result = canonicalMembers(rule);
        result.putIfAbsent("kind", "TRANSFORM");
        result.putIfAbsent("mode", "WRITEREAD");
        result.remove("disabled", "false");
        return result;
    }

    /// Returns whether metadata or a rule set has something that a user has written.
    static boolean hasContent(@Nullable Object json) {
        return json instanceof Map<?, ?> members
                && members.entrySet().stream()
                        .anyMatch(member ->
                                member.getValue() instanceof Map<?, ?>
                                        ? hasContent(member.getValue())
                                        : !member.getKey().equals(VERSION_PROPERTY));
    }

    /// Returns whether the value is or has metadata with a property that it calls sensitive.
    static boolean hasSecret(@Nullable Object json) {
        if (!(json instanceof Map<?, ?> members)) {
            return false;
        }
        return (members.get("sensitive") instanceof List<?> names
                        && members.get("properties") instanceof Map<?, ?> properties
                        && names.stream().anyMatch(properties::containsKey))
                || members.values().stream().anyMatch(Contracts::hasSecret);
    }

    /// Returns the value of a setting for a message.
    static String shown(Object json) {
        return hasSecret(json) ? "[hidden]" : json.toString();
    }
}

package io.moldau.cli.schemas;

import io.moldau.broker.records.registry.Subjects;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;

/// The configurations and modes that a copy gives the target.
///
/// The settings of a context are copied unless the target has other subjects there, which they
/// would affect. The copied subjects then get its configuration as their own.
@NullMarked
final class SettingsPlan {
    /// What a subject or a context with a configuration still inherits.
    private static final Set<String> INHERITED = Set.of("compatibility", "normalize");

    /// By subject or context, each after those from which it inherits.
    final Map<String, Map<String, Object>> configs = new LinkedHashMap<>();

    /// The subjects and contexts whose modes are copied.
    final List<String> withModes = new ArrayList<>();

    final List<String> notices = new ArrayList<>();

    private final RegistryContent source;
    private final RegistryContent target;

    SettingsPlan(RegistryContent source, RegistryContent target) {
        this.source = source;
        this.target = target;
        var subjects = source.subjects();
        var shared =
                target.subjects().stream()
                        .filter(subject -> !subjects.contains(subject))
                        .map(Subjects::context)
                        .collect(Collectors.toSet());
        var contexts = source.contexts();
        // With one context, the target needs to know of none.
        var fromRoot =
                plan(RegistryContent.ROOT, Map.of(), shared.isEmpty() && contexts.size() > 1);
        if (!fromRoot.isEmpty()) {
            notices.add(
                    "The configuration of %s is not copied, because %s. The copied contexts or subjects get it as their own."
                            .formatted(
                                    RegistryContent.ROOT,
                                    shared.isEmpty()
                                            ? "the source has only one context"
                                            : "the target has other subjects"));
        }
        var fromContext = new HashMap<String, Map<String, Object>>();
        for (var context : contexts) {
            fromContext.put(context, plan(context, fromRoot, !shared.contains(context)));
            if (!fromContext.get(context).isEmpty()) {
                notices.add(
                        "The configuration of %s is not copied, because the target has other subjects there. Each copied subject gets it as its own: %s."
                                .formatted(
                                        context.isEmpty() ? "the default context" : context,
                                        String.join(", ", fromContext.get(context).keySet())));
            }
            if (source.modes().getOrDefault(context, "IMPORT").equals("IMPORT")) {
                continue;
            }
            if (!shared.contains(context)) {
                withModes.add(context);
            } else {
                notices.add(
                        "The mode of %s is not copied, because the target has other subjects there."
                                .formatted(context));
            }
        }
        for (var subject : subjects) {
            var _ =
                    plan(
                            subject,
                            fromContext.getOrDefault(Subjects.context(subject), Map.of()),
                            true);
            if (!configs.containsKey(subject)
                    && source.configOf(subject).isEmpty()
                    && fromContext.getOrDefault(Subjects.context(subject), Map.of()).isEmpty()
                    && target.configs().containsKey(subject)) {
                notices.add(
                        "%s keeps a configuration that it has only in the target."
                                .formatted(subject));
            }
        }
        withModes.addAll(0, subjects);
    }

    /// Returns the configuration that the inner subjects or contexts must get as their own.
    private Map<String, Object> plan(String name, Map<String, Object> outer, boolean mayChange) {
        var config = new TreeMap<>(outer);
        if (!source.configOf(name).isEmpty()) {
            config.keySet().retainAll(INHERITED);
            config.putAll(source.configOf(name));
        }
        // The configuration that the default context has shown may be that of all contexts.
        boolean isOutdated = name.isEmpty() && configs.containsKey(RegistryContent.ROOT);
        boolean isThere =
                isOutdated
                        ? config.equals(configs.get(RegistryContent.ROOT))
                                && target.configOf(name)
                                        .equals(target.configOf(RegistryContent.ROOT))
                        : target.configOf(name).entrySet().containsAll(config.entrySet());
        if (isThere || config.isEmpty()) {
            return Map.of();
        }
        if (mayChange) {
            configs.put(name, config);
        }
        return mayChange ? Map.of() : config;
    }

    /// Returns the fields of a planned configuration that the target has not stored.
    List<String> lostFields(String name, RegistryContent after) {
        return configs.getOrDefault(name, Map.of()).entrySet().stream()
                .filter(each ->
                        !INHERITED.contains(each.getKey())
                                && !each.getValue().equals(after.configOf(name).get(each.getKey())))
                .map(Map.Entry::getKey)
                .toList();
    }
}

package io.moldau.broker.config;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/// The settings of all sources while they are being merged, each with its source, and the
/// environment variables that did not become settings.
final class MergedSettings {
    static final String IGNORED = "ignored.settings";
    static final String ENVIRONMENT = "the environment";

    /// A value and where it was set.
    ///
    /// @param source the settings file, `--override`, or the name of an environment variable
    record SourcedValue(String text, String source) {}

    private final Map<String, SourcedValue> settings = new TreeMap<>();
    private final List<ClassifiedSetting> reported = new ArrayList<>();
    private final Set<String> ignored;

    /// @param ignored the names in `ignored.settings`, which are reported and not stored
    MergedSettings(Set<String> ignored) {
        this.ignored = ignored;
    }

    void put(String name, String text, String source) {
        if (!dropIfIgnored(name, source)) {
            settings.put(name, new SourcedValue(text.strip(), source));
        }
    }

    void putIfAbsent(String name, String text, String source) {
        if (!settings.containsKey(name)) {
            put(name, text, source);
        }
    }

    boolean isIgnored(String name) {
        return ignored.contains(name);
    }

    /// Reports `name` as ignored and returns true if `ignored.settings` lists it.
    boolean dropIfIgnored(String name, String source) {
        if (isIgnored(name)) {
            report(
                    name,
                    source,
                    SettingEffect.ignored("has no effect: it is listed in " + IGNORED));
        }
        return isIgnored(name);
    }

    /// Records the effect of something that is not stored as a setting.
    void report(String name, String source, SettingEffect effect) {
        reported.removeIf(line -> line.name().equals(name));
        reported.add(new ClassifiedSetting(name, Optional.empty(), source, effect));
    }

    Optional<SourcedValue> remove(String name) {
        return Optional.ofNullable(settings.remove(name));
    }

    Optional<SourcedValue> find(String name) {
        return Optional.ofNullable(settings.get(name));
    }

    /// Returns the value of a setting, or an empty string if it is not set.
    String text(String name) {
        return find(name).map(SourcedValue::text).orElse("");
    }

    /// Returns a copy of all values, sorted by name.
    Map<String, String> texts() {
        Map<String, String> texts = new LinkedHashMap<>();
        settings.forEach((name, value) -> texts.put(name, value.text()));
        return texts;
    }

    DeclaredListeners listeners() {
        return DeclaredListeners.in(this::text);
    }

    List<ClassifiedSetting> reported() {
        return List.copyOf(reported);
    }
}

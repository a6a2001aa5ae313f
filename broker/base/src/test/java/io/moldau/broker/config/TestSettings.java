package io.moldau.broker.config;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// Short ways to give a test its settings.
final class TestSettings {
    private TestSettings() {}

    /// @param pairs `key=value`, as after `--override`
    static SettingSources overrides(List<String> pairs) {
        var settings = new LinkedHashMap<String, String>();
        for (var pair : pairs) {
            var parts = pair.split("=", 2);
            settings.put(parts[0], parts[1]);
        }
        return new SettingSources(Map.of(), Map.of(), settings);
    }

    /// Returns the settings that variables name, without those that the images derive from others.
    static Map<String, String> ofVariables(Map<String, String> environment) {
        var merged = new MergedSettings(Set.of());
        EnvironmentReader.read(environment, merged);
        return merged.texts();
    }
}

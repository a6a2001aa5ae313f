package io.moldau.broker.config;

import java.util.Map;
import java.util.regex.Pattern;

/// The sources of a node's static config. `--override` takes precedence over the environment, and
/// the environment over the file. The defaults of a package come last; see [PackageDefaults].
///
/// @param environment the complete environment of the process, including variables that are not
///   settings
public record SettingSources(
        Map<String, String> file, Map<String, String> environment, Map<String, String> overrides) {

    public static SettingSources none() {
        return new SettingSources(Map.of(), Map.of(), Map.of());
    }

    /// Treats `settings` as the content of the file, for tests and embedded nodes.
    public static SettingSources of(Map<String, String> settings) {
        return new SettingSources(settings, Map.of(), Map.of());
    }

    /// Returns true if a setting, a variable or the package names a data directory.
    public boolean namesDataDirectory() {
        return hasValue(file, "log\\.dirs?")
                || hasValue(overrides, "log\\.dirs?")
                || hasValue(
                        environment, "(KAFKA|KAFKA_CFG|MOLDAU)_LOG_DIRS?|" + PackageDefaults.DATA);
    }

    private static boolean hasValue(Map<String, String> values, String namePattern) {
        var names = Pattern.compile(namePattern);
        return values.entrySet().stream()
                .anyMatch(entry ->
                        names.matcher(entry.getKey().strip()).matches()
                                && !entry.getValue().isBlank());
    }
}

package io.moldau.broker.objectstore.s3;

import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/// Reads one family of settings, by the rest of their names. An empty value counts as not set.
public final class S3Settings {
    private final String prefix;
    private final String urlName;
    private final Map<String, String> settings;

    /// @param prefix such as `remote.storage.s3.`
    /// @param urlName the setting or option that names the bucket
    public S3Settings(String prefix, String urlName, Map<String, String> settings) {
        this.prefix = prefix;
        this.urlName = urlName;
        this.settings = settings;
    }

    /// Returns true if any setting of the family is set.
    public boolean isSet() {
        return settings.entrySet().stream()
                .anyMatch(
                        entry -> entry.getKey().startsWith(prefix) && !entry.getValue().isBlank());
    }

    /// Returns the full name of a setting.
    public String name(String rest) {
        return prefix + rest;
    }

    public String urlName() {
        return urlName;
    }

    Optional<NamedValue> value(String name) {
        return NamedValue.of(name(name), settings.get(name(name)));
    }

    Optional<String> text(String name) {
        return value(name).map(NamedValue::text);
    }

    /// Returns a setting that the setting `requiredBy` makes mandatory.
    String required(String name, String requiredBy) {
        return text(name)
                .orElseThrow(
                        () -> invalid(name, "must be set, because " + name(requiredBy) + " is"));
    }

    Optional<Boolean> flag(String name) {
        return text(name)
                .map(value ->
                        switch (value.toLowerCase(Locale.ROOT)) {
                            case "true" -> true;
                            case "false" -> false;
                            default -> throw invalid(name, "must be true or false");
                        });
    }

    IllegalArgumentException invalid(String name, String rule) {
        return new IllegalArgumentException(name(name) + " " + rule);
    }
}

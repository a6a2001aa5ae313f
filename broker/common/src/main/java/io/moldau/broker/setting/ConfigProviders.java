package io.moldau.broker.setting;

import io.moldau.broker.text.CommaList;
import java.io.IOException;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import org.apache.kafka.common.config.ConfigData;
import org.apache.kafka.common.config.ConfigTransformer;
import org.apache.kafka.common.config.provider.ConfigProvider;
import org.apache.kafka.common.config.provider.DirectoryConfigProvider;
import org.apache.kafka.common.config.provider.EnvVarConfigProvider;
import org.apache.kafka.common.config.provider.FileConfigProvider;
import org.slf4j.LoggerFactory;

/// Replaces `${provider:[path:]key}` in settings with the values of the providers that
/// `config.providers` declares (KIP-297, KIP-421).
///
/// Kafka keeps a placeholder that it cannot resolve, so the placeholder becomes the password. Here
/// that is an error.
public final class ConfigProviders {
    public static final String NAMES = "config.providers";
    public static final String PREFIX = NAMES + ".";

    /// The system property with which Kafka limits the provider classes that settings may name.
    private static final String ALLOWED_CLASSES = "org.apache.kafka.automatic.config.providers";

    private static final Map<String, Class<? extends ConfigProvider>> DEFAULT_CLASSES =
            Map.of(
                    "env", EnvVarConfigProvider.class,
                    "file", FileConfigProvider.class,
                    "dir", DirectoryConfigProvider.class,
                    "directory", DirectoryConfigProvider.class);

    private final Map<String, String> settings;
    private final Map<String, String> environment;
    private final List<String> names;

    /// @param settings must include the provider declarations and `plugin.path`
    public ConfigProviders(Map<String, String> settings, Map<String, String> environment) {
        this.settings = Map.copyOf(settings);
        this.environment = Map.copyOf(environment);
        this.names = CommaList.items(settings.getOrDefault(NAMES, ""));
    }

    /// Returns true if `key` declares or configures a provider.
    public static boolean configures(String key) {
        return key.equals(NAMES) || key.startsWith(PREFIX);
    }

    /// Returns `values` with all placeholders of the declared providers replaced. A provider may
    /// read files or call a server, so this can block.
    ///
    /// @throws InvalidSettingException if a provider cannot be loaded, fails, or lacks a value
    public Map<String, String> resolve(Map<String, String> values) {
        if (names.isEmpty()) {
            return values;
        }
        Plugins plugins = Plugins.of(CommaList.items(settings.getOrDefault(Plugins.PATH, "")));
        return plugins.call(() -> {
            Map<String, ConfigProvider> providers = new HashMap<>();
            try {
                names.forEach(name -> open(name, plugins, providers));
                Map<String, String> resolved = new LinkedHashMap<>();
                values.forEach((key, text) -> resolved.put(key, resolve(key, text, providers)));
                return resolved;
            } finally {
                providers.forEach(ConfigProviders::close);
            }
        });
    }

    /// Returns true if `text` has a placeholder of a declared provider.
    public boolean resolves(String text) {
        return placeholders(text).results().anyMatch(found -> names.contains(found.group(1)));
    }

    /// Returns the first undeclared provider that `text` refers to.
    public Optional<String> undeclaredIn(String text) {
        return placeholders(text)
                .results()
                .map(found -> found.group(1))
                .filter(name -> !names.contains(name))
                .findFirst();
    }

    private static Matcher placeholders(String text) {
        return ConfigTransformer.DEFAULT_PATTERN.matcher(text);
    }

    private void open(String name, Plugins plugins, Map<String, ConfigProvider> providers) {
        String setting = PREFIX + name + ".class";
        String className = className(name, setting);
        ConfigProvider provider =
                className.equals(EnvVarConfigProvider.class.getName())
                        ? new EnvVarConfigProvider(environment)
                        : plugins.create(setting, className, ConfigProvider.class);
        providers.put(name, provider);
        String parameterPrefix = PREFIX + name + ".param.";
        Map<String, String> parameters = new HashMap<>();
        settings.forEach((key, value) -> {
            if (key.startsWith(parameterPrefix)) {
                parameters.put(key.substring(parameterPrefix.length()), value);
            }
        });
        try {
            provider.configure(parameters);
        } catch (RuntimeException | LinkageError failed) {
            throw new InvalidSettingException(
                    "The config provider %s cannot be configured: %s.".formatted(name, failed));
        }
    }

    private String className(String name, String setting) {
        String className = settings.getOrDefault(setting, "").strip();
        if (className.isEmpty() && DEFAULT_CLASSES.containsKey(name)) {
            className = DEFAULT_CLASSES.get(name).getName();
        }
        if (className.isEmpty()) {
            throw new InvalidSettingException(
                    "%s declares %s without a class; set %s.".formatted(NAMES, name, setting));
        }
        String allowed = System.getProperty(ALLOWED_CLASSES, "");
        if (!allowed.isEmpty() && !CommaList.items(allowed).contains(className)) {
            throw new InvalidSettingException(
                    "%s names %s, which the system property %s does not allow."
                            .formatted(setting, className, ALLOWED_CLASSES));
        }
        return className;
    }

    private static String resolve(String key, String text, Map<String, ConfigProvider> providers) {
        return placeholders(text)
                .replaceAll(found -> {
                    ConfigProvider provider = providers.get(found.group(1));
                    return Matcher.quoteReplacement(
                            provider == null ? found.group() : valueOf(key, found, provider));
                });
    }

    private static String valueOf(String key, MatchResult placeholder, ConfigProvider provider) {
        String path = placeholder.group(3) == null ? "" : placeholder.group(3);
        String variable = placeholder.group(4);
        ConfigData data;
        try {
            data = provider.get(path, Set.of(variable));
        } catch (RuntimeException | LinkageError failed) {
            throw new InvalidSettingException(
                    "%s refers to %s, and the config provider failed: %s."
                            .formatted(key, placeholder.group(), failed));
        }
        String value = data == null || data.data() == null ? null : data.data().get(variable);
        if (value == null) {
            throw new InvalidSettingException(
                    "%s refers to %s, for which the config provider has no value; define it, or correct the reference."
                            .formatted(key, placeholder.group()));
        }
        return value;
    }

    private static void close(String name, ConfigProvider provider) {
        try {
            provider.close();
        } catch (IOException | RuntimeException failed) {
            LoggerFactory.getLogger(ConfigProviders.class)
                    .atWarn()
                    .addKeyValue("provider", name)
                    .setCause(failed)
                    .log("failed to close a config provider");
        }
    }
}

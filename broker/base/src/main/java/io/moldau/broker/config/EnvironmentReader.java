package io.moldau.broker.config;

import io.moldau.broker.config.definition.SettingTable;
import io.moldau.broker.setting.InvalidSettingException;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;

/// Reads settings from environment variables, by the rules of the common container images.
///
/// A variable is `KAFKA_` or `KAFKA_CFG_` and the setting's name in capitals, in which `_` stands
/// for a dot, `__` for an underscore and `___` for a dash. `KAFKA_CFG_` wins over `KAFKA_`, and
/// `MOLDAU_` wins over both. Every `KAFKA_` variable becomes a setting or is reported.
final class EnvironmentReader {
    private static final String PREFIX = "KAFKA_";
    private static final String EXPLICIT_PREFIX = "KAFKA_CFG_";
    private static final String MOLDAU_PREFIX = "MOLDAU_";
    private static final String OPEN_TELEMETRY_PREFIX = "OTEL_";
    private static final String JOIN = "MOLDAU_JOIN";

    /// Prefixes of Moldau's own settings. Other `MOLDAU_` variables belong to the launcher and the
    /// command line; `MOLDAU_ADMIN_PASSWORD` is one of them.
    private static final Pattern MOLDAU_SETTING =
            Pattern.compile("(cluster|quorum)\\..*|admin\\.listen|.*\\.aws\\.conventions\\.enable");

    /// The cluster id, as the images of Confluent, Apache and Bitnami name it.
    private static final Set<String> CLUSTER_ID =
            Set.of("CLUSTER_ID", "KAFKA_CLUSTER_ID", "KAFKA_KRAFT_CLUSTER_ID", "MOLDAU_CLUSTER_ID");

    /// Compose files leave unused variables empty, so an empty variable counts as unset, except for
    /// the settings that give an empty value a meaning of its own.
    private static final Pattern MAY_BE_EMPTY =
            Pattern.compile(".*ssl\\.endpoint\\.identification\\.algorithm|log\\.cleanup\\.policy");

    /// The variables that Kubernetes sets in every pod of a namespace with a service called `kafka`
    /// or `kafka-*`.
    private static final Pattern SERVICE_LINK =
            Pattern.compile(
                    "KAFKA_(.*_)?(SERVICE_HOST|SERVICE_PORT(_.*)?|PORT_\\d+_(TCP|UDP)(_.*)?)");

    /// The variables of Kafka's start scripts and of the images, which are not settings.
    private static final Map<Pattern, SettingEffect> SCRIPT_VARIABLES = new LinkedHashMap<>();

    static {
        script("HEAP_OPTS|OPTS|OPTS_FILE", SettingEffect.honored("is passed to the JVM"));
        script(
                "JVM_PERFORMANCE_OPTS|GC_LOG_OPTS|HEAP_OPTS_FILE|DEBUG|DEBUG_SUSPEND_FLAG",
                SettingEffect.ignored("has no effect: put JVM options into MOLDAU_JVM_OPTS"));
        script("JMX_(PORT|OPTS|HOSTNAME)", SettingEffect.honored("configures the JVM's JMX agent"));
        script(
                "JMX_.*",
                SettingEffect.ignored("has no effect: put JMX options into KAFKA_JMX_OPTS"));
        script(
                "(TOOLS_)?LOG4J_.*",
                SettingEffect.ignored("has no effect: MOLDAU_LOG_LEVEL sets the log levels"));
        script("CLASSPATH", SettingEffect.ignored("has no effect: set CLASSPATH or plugin.path"));
        script(
                "DATA_DIR|VOLUME_DIR",
                SettingEffect.ignored("has no effect: log.dirs names the data directories"));
        script(
                "CONF_FILE",
                SettingEffect.refused("is not supported: name the settings file with --config"));
        script(
                "ENABLE_KRAFT|SKIP_KRAFT_STORAGE_INIT|KRAFT_VERSION",
                SettingEffect.ignored("is not needed: the metadata quorum is built in"));
        script(
                "VERSION|SCALA_VERSION|HOME|USER|GROUP|DAEMON_(USER|GROUP)|CLIENT_LISTENER_NAME"
                        + "|(BASE|BIN|CONF|INSTALL|INITSCRIPTS)_DIR|CLIENT_SASL_MECHANISM|",
                SettingEffect.ignored("has no effect: it belongs to the scripts of a Kafka image"));
    }

    private EnvironmentReader() {}

    private static void script(String names, SettingEffect effect) {
        SCRIPT_VARIABLES.put(Pattern.compile(PREFIX + "(" + names + ")"), effect);
    }

    /// Adds the settings in `environment` to `merged`, and reports the other `KAFKA_` variables.
    static void read(Map<String, String> environment, MergedSettings merged) {
        // Sorted, so that one environment always gives one result.
        var sorted = new TreeMap<>(environment);
        for (int rank = 0; rank <= 3; rank++) {
            for (var variable : sorted.entrySet()) {
                if (rank(variable.getKey()) == rank) {
                    read(variable.getKey(), variable.getValue(), merged);
                }
            }
        }
    }

    /// Returns the precedence of a variable; a higher rank wins.
    private static int rank(String variable) {
        if (variable.startsWith(MOLDAU_PREFIX)) {
            return variable.equals(JOIN) ? 2 : 3;
        }
        return variable.startsWith(EXPLICIT_PREFIX) ? 1 : 0;
    }

    private static void read(String variable, String value, MergedSettings merged) {
        if (ContainerImageVariables.owns(variable)) {
            return;
        }
        Optional<SettingEffect> other = effectOfOther(variable, value);
        Optional<String> setting = settingOf(variable);
        if ((other.isEmpty() && setting.isEmpty())
                || merged.dropIfIgnored(variable, MergedSettings.ENVIRONMENT)) {
            return;
        }
        if (other.isPresent()) {
            merged.report(variable, MergedSettings.ENVIRONMENT, other.get());
        } else if (!value.isBlank() || MAY_BE_EMPTY.matcher(setting.get()).matches()) {
            merged.put(setting.get(), decoded(variable, value), variable);
        } else if (variable.startsWith(PREFIX)) {
            merged.report(
                    variable,
                    MergedSettings.ENVIRONMENT,
                    SettingEffect.ignored("has no effect: it is empty"));
        }
    }

    /// The JVM replaces bytes that are not valid in the locale's encoding. A password with such
    /// replacements would match no client's.
    static String decoded(String variable, String value) {
        if (value.indexOf('\ufffd') >= 0) {
            throw new InvalidSettingException(
                    "%s has characters that are not valid in the encoding of the locale; write it in UTF-8 and start with a UTF-8 locale, such as LC_ALL=C.UTF-8."
                            .formatted(variable));
        }
        return value;
    }

    private static Optional<SettingEffect> effectOfOther(String variable, String value) {
        if (!variable.startsWith(PREFIX)) {
            return Optional.empty();
        }
        boolean isLink = variable.endsWith("_PORT") && value.matches("(tcp|udp)://.*");
        if (isLink || SERVICE_LINK.matcher(variable).matches()) {
            return Optional.of(
                    SettingEffect.ignored("has no effect: Kubernetes sets it for a service"));
        }
        return SCRIPT_VARIABLES.entrySet().stream()
                .filter(script -> script.getKey().matcher(variable).matches())
                .map(Map.Entry::getValue)
                .findFirst();
    }

    private static Optional<String> settingOf(String variable) {
        if (CLUSTER_ID.contains(variable)) {
            return Optional.of("moldau.cluster.id");
        }
        if (variable.equals(JOIN)) {
            return Optional.of("cluster.join");
        }
        for (String prefix : List.of(EXPLICIT_PREFIX, PREFIX)) {
            if (variable.startsWith(prefix)) {
                return Optional.of(name(variable.substring(prefix.length())));
            }
        }
        if (variable.startsWith(MOLDAU_PREFIX)) {
            return Optional.of(name(variable.substring(MOLDAU_PREFIX.length())))
                    .filter(name -> MOLDAU_SETTING.matcher(name).matches() || isSetting(name));
        }
        return variable.startsWith(OPEN_TELEMETRY_PREFIX)
                ? Optional.of(name(variable)).filter(EnvironmentReader::isSetting)
                : Optional.empty();
    }

    private static boolean isSetting(String name) {
        return SettingTable.broker(name).isPresent();
    }

    /// Converts a variable name to a setting name: `LOG_RETENTION_MS` becomes `log.retention.ms`.
    static String name(String variable) {
        return variable.toLowerCase(Locale.ROOT)
                .replace("___", "-")
                .replace("__", "\0")
                .replace('_', '.')
                .replace('\0', '_');
    }

    /// Restores the underscores and dashes in the names of listeners and mechanisms.
    ///
    /// `KAFKA_CFG_LISTENER_NAME_SASL_SSL_SSL_CLIENT_AUTH` is meant for the listener `SASL_SSL`, and
    /// Bitnami's image reads it so; by the general rule it would be a key that nothing reads.
    static void restoreListenerNames(MergedSettings merged) {
        Set<String> listeners = merged.listeners().names();
        for (String key : merged.texts().keySet()) {
            var entry = merged.find(key).orElseThrow();
            if (key.startsWith(ListenerSettings.PREFIX) && entry.source().startsWith(PREFIX)) {
                String restored = restored(key, listeners);
                if (!restored.equals(key)) {
                    merged.remove(key);
                    merged.find(restored)
                            .filter(other -> !other.text().equals(entry.text()))
                            .ifPresent(other ->
                                    merged.report(
                                            entry.source(),
                                            MergedSettings.ENVIRONMENT,
                                            SettingEffect.ignored(
                                                    "has no effect: %s sets %s"
                                                            .formatted(other.source(), restored))));
                    merged.putIfAbsent(restored, entry.text(), entry.source());
                }
            }
        }
    }

    private static String restored(String key, Set<String> listeners) {
        String rest =
                key.substring(ListenerSettings.PREFIX.length())
                        .replaceFirst("\\.scram[._]sha[._](256|512)\\.", ".scram-sha-$1.");
        List<String> candidates =
                listeners.stream()
                        .filter(name -> rest.startsWith(name.replaceAll("[_-]", ".") + "."))
                        .sorted(Comparator.comparingInt(String::length).reversed())
                        .map(name -> ListenerSettings.PREFIX + name + rest.substring(name.length()))
                        .toList();
        return candidates.stream()
                .filter(ListenerSettings::contains)
                .findFirst()
                .orElse(
                        candidates.isEmpty()
                                ? ListenerSettings.PREFIX + rest
                                : candidates.getFirst());
    }
}

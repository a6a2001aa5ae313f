package io.moldau.broker.config;

import io.moldau.broker.config.definition.ObjectStoreSettings;
import io.moldau.broker.config.definition.Setting;
import io.moldau.broker.config.definition.SettingTable;
import io.moldau.broker.setting.ConfigProviders;
import io.moldau.broker.text.EditDistance;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Decides for every key, in every spelling, whether it is honored, ignored or refused.
///
/// This is where the rule is enforced that a setting that protects data or access is never ignored:
/// if it cannot be applied as written, it is refused.
final class SettingClassifier {
    /// Starts the reason for a key that nothing defines.
    static final String UNKNOWN = "is not a known setting and has no effect";

    /// The settings that restrict access. Ignoring one leaves the node less protected than
    /// intended.
    private static final Pattern RESTRICTS_ACCESS =
            Pattern.compile(
                    "(ssl|sasl|security|principal|authorizer|cluster\\.(secret|tls))(\\..*)?"
                            + "|super\\.users|allow\\.everyone\\..*|.*\\.policy\\.class\\.name"
                            + "|connections\\.max\\.reauth\\.ms");

    /// The settings that keep records or offsets, by their names for a broker and for a topic.
    /// Without one, its default may delete them. Without its directories or its peers, a node
    /// starts a new, empty cluster.
    private static final Pattern KEEPS_DATA =
            Pattern.compile(
                    "(log\\.)?(retention\\.(ms|minutes|hours)|cleanup\\.policy)"
                            + "|(log\\.cleaner\\.)?(delete\\.retention|min\\.compaction\\.lag)\\.ms"
                            + "|(offsets|backup|topic\\.trash)\\.retention\\..*|min\\.insync\\.replicas"
                            + "|(metadata\\.)?log\\.dirs?|cluster\\.join"
                            + "|controller\\.quorum\\.(voters|bootstrap\\.servers)");

    private static final String UNPROTECTED = "leave the node unprotected";
    private static final String LOSES_DATA = "lose data";

    private static final Pattern NAMES_CLASS =
            Pattern.compile(".*\\.class(\\.name)?|security\\.providers|metric\\.reporters");

    private final Map<String, String> settings;
    private final DeclaredListeners listeners;
    private final boolean hasPlugins;

    /// @param settings all configured settings of the node
    SettingClassifier(Map<String, String> settings) {
        this.settings = settings;
        this.listeners = DeclaredListeners.in(name -> settings.getOrDefault(name, ""));
        this.hasPlugins = settings.entrySet().stream().anyMatch(SettingClassifier::namesPlugin);
    }

    private static boolean namesPlugin(Map.Entry<String, String> setting) {
        return NAMES_CLASS.matcher(setting.getKey()).matches()
                && definition(setting.getKey()).isPresent()
                && Stream.of(setting.getValue().split(","))
                        .map(String::strip)
                        .anyMatch(name ->
                                !name.isEmpty()
                                        && !name.startsWith("org.apache.kafka.")
                                        && !name.startsWith("kafka."));
    }

    /// Returns the definition of a key that has an effect, with or without a listener prefix.
    static Optional<Setting> definition(String key) {
        return SettingTable.broker(key).or(() -> ListenerSettings.find(key));
    }

    SettingEffect classify(String key) {
        String value = settings.get(key);
        if (key.startsWith(ListenerSettings.PREFIX)) {
            return ofListener(key, value);
        }
        if (key.startsWith(ConfigProviders.PREFIX)) {
            return SettingEffect.HONORED;
        }
        if (key.equals(UnsupportedKafkaSettings.REMOTE_STORAGE_SYSTEM)
                && CommonSettings.hasStore(settings)) {
            return Boolean.parseBoolean(value)
                    ? SettingEffect.HONORED
                    : SettingEffect.ignored(
                            "has no effect: remote.storage.url turns tiered storage on");
        }
        return SettingTable.broker(key)
                .map(_ -> SettingEffect.HONORED)
                .or(() -> UnsupportedKafkaSettings.effect(key, value))
                .orElseGet(() -> ofUnrecognized(key, value));
    }

    /// Returns the reason why a dynamic change of a key without a definition is rejected; empty if
    /// the change is stored for the plug-ins and tools that read it.
    static Optional<String> dynamicChangeRejection(String key) {
        if (key.startsWith(ConfigProviders.PREFIX)) {
            return Optional.of(key + " cannot be changed while the broker runs.");
        }
        if (UnsupportedKafkaSettings.ofDynamicChange(key).isPresent()) {
            return Optional.empty();
        }
        SettingEffect effect = new SettingClassifier(Map.of(key, "true")).classify(key);
        return key.startsWith(ListenerSettings.PREFIX)
                        || UnsupportedKafkaSettings.contains(key)
                        || effect.status() == SettingEffect.Status.REFUSED
                ? effect.message(key)
                : Optional.empty();
    }

    private SettingEffect ofUnrecognized(String key, String value) {
        if (key.equals("host.name") && !value.isEmpty() && !settings.containsKey("listeners")) {
            return SettingEffect.refused(
                    "is obsolete, and the node would listen on every interface: set listeners"
                            + " instead");
        }
        if (key.endsWith(".s3.aws.conventions.enable") && !value.isBlank()) {
            // For another store, any value kept it from sharing the settings of the cluster's own.
            return key.equals(ObjectStoreSettings.AWS_CONVENTIONS)
                            && Boolean.parseBoolean(value.strip())
                    ? SettingEffect.ignored(
                            "was removed, because AWS's variables and profiles always apply: delete it after this start")
                    : SettingEffect.refused(
                            "was removed, and without it the store could get another endpoint or identity, because AWS's variables and profiles always apply: remove those that are not meant for the store, or give the store its own endpoint and credentials, and then delete the setting");
        }
        return UnrecognizedSettings.reason(key)
                .map(reason ->
                        keepsData(key)
                                ? SettingEffect.refused(reason)
                                : SettingEffect.ignored(reason))
                .orElseGet(() -> ofUnknown(key));
    }

    private SettingEffect ofUnknown(String key) {
        String lowerCase = key.toLowerCase(Locale.ROOT);
        Optional<String> nearest = UnrecognizedSettings.nearest(lowerCase);
        if (nearest.filter(SettingClassifier::restrictsAccess).isPresent()) {
            return misspelled(nearest.get());
        }
        boolean mayBeOfPlugin = hasPlugins && !lowerCase.startsWith("log.");
        Optional<String> intended =
                nearest.or(() ->
                        mayBeOfPlugin
                                ? Optional.empty()
                                : UnrecognizedSettings.topicDefaultMeantBy(lowerCase));
        if (intended.filter(SettingClassifier::keepsData).isPresent()) {
            return misspelled(intended.get(), LOSES_DATA);
        }
        if (nearest.isEmpty() && hasPlugins) {
            return SettingEffect.honored("is not a broker setting; it is passed to the plug-ins");
        }
        return SettingEffect.ignored(
                UNKNOWN + nearest.map(name -> "; did you mean " + name + "?").orElse(""));
    }

    private static SettingEffect misspelled(String intended) {
        return misspelled(intended, UNPROTECTED);
    }

    private static SettingEffect misspelled(String intended, String risk) {
        return SettingEffect.refused(
                "is not a known setting, and ignoring it could %s; did you mean %s?"
                        .formatted(risk, intended));
    }

    private static boolean keepsData(String name) {
        return KEEPS_DATA.matcher(name).matches();
    }

    /// Classifies a key of the form `listener.name.LISTENER.[MECHANISM.]SETTING`.
    private SettingEffect ofListener(String key, String value) {
        int end = key.indexOf('.', ListenerSettings.PREFIX.length());
        if (end < 0) {
            return ofUnknown(key);
        }
        String listener = key.substring(ListenerSettings.PREFIX.length(), end);
        String rest = key.substring(end + 1);
        String lowerCase = key.toLowerCase(Locale.ROOT);
        if (!listeners.names().contains(listener.toLowerCase(Locale.ROOT))
                && ListenerSettings.contains(lowerCase)) {
            return ofUndeclared(listener, rest);
        }
        if (!key.equals(lowerCase) && ListenerSettings.contains(lowerCase)) {
            return restrictsAccess(rest)
                    ? misspelled(lowerCase)
                    : SettingEffect.ignored("has no effect: write it in lower case");
        }
        return ListenerSettings.contains(key)
                ? SettingEffect.HONORED
                : ofUnsupportedSpelling(key, rest, value);
    }

    /// Classifies a key for a listener that this node does not have. That is common in files that
    /// several nodes share. However, a name that almost matches a listener of this node is treated
    /// as a typo.
    private SettingEffect ofUndeclared(String listener, String rest) {
        return listeners.names().stream()
                .filter(name -> EditDistance.between(name, listener) == 1)
                .filter(name -> restrictsAccess(rest) && !isNumbered(name))
                .map(name -> ListenerSettings.PREFIX + name + "." + rest)
                .filter(intended -> !settings.containsKey(intended))
                .findFirst()
                .map(SettingClassifier::misspelled)
                .orElse(SettingEffect.ignored("has no effect: there is no listener " + listener));
    }

    private static boolean isNumbered(String listener) {
        return listener.chars().anyMatch(Character::isDigit);
    }

    private SettingEffect ofUnsupportedSpelling(String key, String rest, String value) {
        for (String name : new String[] {rest, withoutMechanism(rest)}) {
            Optional<SettingEffect> unsupported = UnsupportedKafkaSettings.effect(name, value);
            if (unsupported.isPresent()) {
                return unsupported.get();
            }
            if (SettingTable.broker(name).isPresent()) {
                return restrictsAccess(name)
                        ? SettingEffect.refused(
                                "cannot be set for one listener or mechanism: set " + name)
                        : SettingEffect.ignored("has no effect with a listener prefix");
            }
        }
        return UnrecognizedSettings.nearest(rest)
                .or(() -> UnrecognizedSettings.nearest(withoutMechanism(rest)))
                .filter(SettingClassifier::restrictsAccess)
                .map(SettingClassifier::misspelled)
                .orElseGet(() -> ofUnknown(key));
    }

    private static String withoutMechanism(String name) {
        return name.substring(name.indexOf('.') + 1);
    }

    private static boolean restrictsAccess(String name) {
        return RESTRICTS_ACCESS.matcher(name).matches()
                || RESTRICTS_ACCESS.matcher(withoutMechanism(name)).matches();
    }
}

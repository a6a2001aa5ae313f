package io.moldau.broker.config;

import io.moldau.broker.config.definition.SettingTable;
import io.moldau.broker.setting.InvalidSettingException;
import io.moldau.broker.text.CommaList;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/// Finds the settings that have no effect because of how their name is written. A node only warns
/// about them, but the test kit rejects them.
///
/// The names that Kafka's brokers or clients have, or had, are spelled correctly even if a node
/// ignores them. So are those that [SettingClassifier] passes to a plug-in.
public final class MisspelledSettings {
    private MisspelledSettings() {}

    /// @param settings all settings of a node
    /// @throws InvalidSettingException if any is misspelled and not listed in `ignored.settings`
    public static void reject(Map<String, String> settings) {
        var listed = CommaList.items(settings.getOrDefault(MergedSettings.IGNORED, ""));
        List<ClassifiedSetting> misspelled =
                BrokerConfig.classify(SettingSources.of(settings)).stream()
                        .filter(setting ->
                                setting.effect().status() == SettingEffect.Status.IGNORED)
                        .filter(setting -> !listed.contains(setting.name()))
                        .filter(setting -> !isSpelledCorrectly(setting.name()))
                        .toList();
        if (!misspelled.isEmpty()) {
            throw new InvalidSettingException(
                    "%s Correct or remove %s, or set %s=%s."
                            .formatted(
                                    String.join(
                                            " ",
                                            misspelled.stream()
                                                    .map(MisspelledSettings::describe)
                                                    .toList()),
                                    misspelled.size() == 1 ? "it" : "them",
                                    MergedSettings.IGNORED,
                                    String.join(
                                            ",",
                                            misspelled.stream()
                                                    .map(ClassifiedSetting::name)
                                                    .toList())));
        }
    }

    private static boolean isSpelledCorrectly(String key) {
        // The name of a topic setting is a mistake for that of its broker default.
        return UnsupportedKafkaSettings.contains(key.substring(listenerPrefixLength(key)))
                || (UnrecognizedSettings.reason(key).isPresent()
                        && SettingTable.topic(key).isEmpty());
    }

    private static String describe(ClassifiedSetting setting) {
        var key = setting.name();
        if (!setting.effect().reason().startsWith(SettingClassifier.UNKNOWN)) {
            return setting.effect().message(key).orElseThrow();
        }
        var lowerCase = key.toLowerCase(Locale.ROOT);
        int prefixLength = listenerPrefixLength(lowerCase);
        return "%s is not a known setting; the most similar one is %s%s."
                .formatted(
                        key,
                        lowerCase.substring(0, prefixLength),
                        UnrecognizedSettings.mostSimilar(lowerCase.substring(prefixLength)));
    }

    private static int listenerPrefixLength(String key) {
        return key.startsWith(ListenerSettings.PREFIX)
                ? key.indexOf('.', ListenerSettings.PREFIX.length()) + 1
                : 0;
    }
}

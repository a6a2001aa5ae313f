package io.moldau.cli.common;

import java.util.List;
import java.util.Locale;
import java.util.Map;
import javax.security.auth.login.AppConfigurationEntry;
import org.apache.kafka.common.security.JaasContext;

/// Rejects SASL settings with which Kafka's client cannot begin to authenticate. For most of them
/// the client itself would reconnect until its timeout.
final class SaslSettingsCheck {
    private static final String KAFKA_MODULES = "org.apache.kafka.common.security.";
    private static final String PLAIN = KAFKA_MODULES + "plain.PlainLoginModule";
    private static final String SCRAM = KAFKA_MODULES + "scram.ScramLoginModule";
    private static final String OAUTH = KAFKA_MODULES + "oauthbearer.OAuthBearerLoginModule";
    private static final Map<String, List<String>> MECHANISMS_BY_MODULE =
            Map.of(
                    PLAIN, List.of("PLAIN"),
                    SCRAM, List.of("SCRAM-SHA-256", "SCRAM-SHA-512"),
                    OAUTH, List.of("OAUTHBEARER"));

    private SaslSettingsCheck() {}

    /// @param settings the parsed settings of a client that uses SASL
    /// @throws CliException the settings cannot work
    static void run(Map<String, ?> settings) {
        var mechanism = String.valueOf(settings.get("sasl.mechanism"));
        var upperCase = mechanism.toUpperCase(Locale.ROOT);
        if (!upperCase.equals(mechanism)
                && (upperCase.equals("GSSAPI")
                        || MECHANISMS_BY_MODULE.values().stream()
                                .anyMatch(known -> known.contains(upperCase)))) {
            throw CliException.failure(
                    "SASL mechanisms are case-sensitive: set sasl.mechanism=%s, not %s."
                            .formatted(upperCase, mechanism));
        }
        if (settings.get("sasl.jaas.config") == null
                && System.getProperty("java.security.auth.login.config") == null) {
            throw CliException.failure(
                    "security.protocol requires SASL, but no credentials are set: use --user NAME"
                            + " or set sasl.jaas.config.");
        }
        var entries = JaasContext.loadClientContext(settings).configurationEntries();
        // Other login modules and callback handlers may provide any mechanism and credentials.
        if (entries.size() == 1 && settings.get("sasl.client.callback.handler.class") == null) {
            check(entries.getFirst(), mechanism);
        }
    }

    private static void check(AppConfigurationEntry entry, String mechanism) {
        var module = entry.getLoginModuleName();
        var supported = MECHANISMS_BY_MODULE.get(module);
        if (supported == null) {
            return;
        }
        // The JDK implements PLAIN, with the credentials of either password module.
        if (!supported.contains(mechanism)
                && !(module.equals(SCRAM) && mechanism.equals("PLAIN"))) {
            throw CliException.failure(
                    "sasl.mechanism is %s, but the login module %s is for %s."
                            .formatted(
                                    mechanism,
                                    module.substring(module.lastIndexOf('.') + 1),
                                    String.join(" or ", supported)));
        }
        if (!module.equals(OAUTH)
                && !entry.getOptions().keySet().containsAll(List.of("username", "password"))) {
            throw CliException.failure(
                    "sasl.jaas.config must set username and password for %s.".formatted(mechanism));
        }
    }
}

package io.moldau.broker.config;

import io.moldau.broker.setting.InvalidSettingException;
import io.moldau.env.TextFile;
import io.moldau.env.UnreadableTextException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;

/// The environment variables from which the scripts of the apache/kafka, Confluent and Bitnami
/// images derive settings. Tracks which of them were used, so that the rest can be reported.
final class ContainerImageVariables {
    /// Bitnami reads the value of `NAME` from the file that `NAME_FILE` names.
    private static final String FROM_FILE = "_FILE";

    private static final Pattern OWNED =
            Pattern.compile(
                    "KAFKA_SSL_(KEYSTORE|TRUSTSTORE)_FILENAME"
                            + "|KAFKA_SSL_(KEY|KEYSTORE|TRUSTSTORE)_CREDENTIALS"
                            + "|KAFKA_(CLIENT_(USERS|PASSWORDS)|CERTIFICATE_PASSWORD"
                            + "|(INTER_BROKER|CONTROLLER)_(USER|PASSWORD))(_FILE)?"
                            + "|KAFKA_(TLS_.*|CERTS_DIR|MOUNTED_CONF_DIR|INITIAL_CONTROLLERS)"
                            + "|KAFKA_(CFG_SASL_ENABLED_MECHANISMS|KRAFT_CLUSTER_ID)_FILE");

    private static final Pattern KNOWN_TLS =
            Pattern.compile("KAFKA_TLS_(TYPE|TRUSTSTORE_FILE|(.*_)?CLIENT_AUTH)(_FILE)?");

    private final Map<String, String> values = new TreeMap<>();
    private final Set<String> used = new HashSet<>();
    private final MergedSettings merged;
    private final boolean hasBitnamiPrefix;

    ContainerImageVariables(Map<String, String> environment, MergedSettings merged) {
        this.merged = merged;
        this.hasBitnamiPrefix =
                environment.keySet().stream().anyMatch(name -> name.startsWith("KAFKA_CFG_"));
        environment.forEach((variable, value) -> {
            if (owns(variable) && !merged.dropIfIgnored(variable, MergedSettings.ENVIRONMENT)) {
                values.put(variable, value);
            }
        });
    }

    static boolean owns(String variable) {
        return OWNED.matcher(variable).matches();
    }

    boolean hasBitnamiPrefix() {
        return hasBitnamiPrefix;
    }

    /// Returns true if a variable that matches the pattern `names` is set. This does not count as a
    /// use.
    boolean has(String names) {
        return values.entrySet().stream()
                .anyMatch(entry -> entry.getKey().matches(names) && !entry.getValue().isBlank());
    }

    /// Returns the value of a variable, or the content of the file that `NAME_FILE` names.
    ///
    /// @throws InvalidSettingException if that file cannot be read
    Optional<String> get(String variable) {
        return plain(variable + FROM_FILE)
                .map(file -> content(variable + FROM_FILE, Path.of(file)))
                .or(() -> plain(variable));
    }

    private Optional<String> plain(String variable) {
        var value = Optional.ofNullable(values.get(variable)).filter(text -> !text.isBlank());
        value.ifPresent(_ -> used.add(variable));
        return value.map(text -> EnvironmentReader.decoded(variable, text.strip()));
    }

    /// Returns the text of a file, without the line break at its end.
    ///
    /// @param variable the variable that refers to the file, for the error message
    static String content(String variable, Path file) {
        try (var reader = TextFile.lines(file)) {
            StringBuilder text = new StringBuilder();
            for (String line = reader.readLine(); line != null; line = reader.readLine()) {
                text.append(line).append('\n');
            }
            return text.toString().stripTrailing();
        } catch (UnreadableTextException undecodable) {
            throw new InvalidSettingException(
                    "%s needs the file %s.".formatted(variable, undecodable.getMessage()));
        } catch (IOException unreadable) {
            throw new InvalidSettingException(
                    "%s needs the file %s, which cannot be read (%s); mount it, or correct its permissions."
                            .formatted(variable, file, unreadable.getClass().getSimpleName()));
        }
    }

    /// Reports every variable as used, unused or unknown. Called after all settings are derived.
    void report() {
        values.keySet()
                .forEach(name -> merged.report(name, MergedSettings.ENVIRONMENT, effectOf(name)));
    }

    private SettingEffect effectOf(String variable) {
        if (used.contains(variable)) {
            return SettingEffect.honored("is applied as its image applies it");
        }
        if (values.get(variable).isBlank()) {
            return SettingEffect.ignored("has no effect: it is empty");
        }
        if (variable.startsWith("KAFKA_TLS_") && !KNOWN_TLS.matcher(variable).matches()) {
            return SettingEffect.refused("is not a known TLS variable: set Kafka's ssl.* settings");
        }
        return SettingEffect.ignored(
                "has no effect: no listener needs it, or a setting overrides it");
    }
}

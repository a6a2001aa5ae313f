package io.moldau.broker.config;

import java.nio.file.Path;
import java.util.function.Function;

/// Derives the key store and trust store settings as the apache/kafka and Confluent images do, from
/// variables that name files in `/etc/kafka/secrets`. An absolute name is used as it is.
record SecretsDirectory(ContainerImageVariables variables, MergedSettings merged) {
    private static final Path DIRECTORY = Path.of("/etc/kafka/secrets");

    static void apply(ContainerImageVariables variables, MergedSettings merged) {
        var listeners = merged.listeners();
        if (listeners.names().stream().noneMatch(listeners::usesTls)) {
            return;
        }
        var secrets = new SecretsDirectory(variables, merged);
        secrets.location("KAFKA_SSL_KEYSTORE_FILENAME", "ssl.keystore.location");
        secrets.location("KAFKA_SSL_TRUSTSTORE_FILENAME", "ssl.truststore.location");
        secrets.password("KAFKA_SSL_KEY_CREDENTIALS", "ssl.key.password");
        secrets.password("KAFKA_SSL_KEYSTORE_CREDENTIALS", "ssl.keystore.password");
        secrets.password("KAFKA_SSL_TRUSTSTORE_CREDENTIALS", "ssl.truststore.password");
    }

    private void location(String variable, String setting) {
        derive(variable, setting, Path::toString);
    }

    private void password(String variable, String setting) {
        derive(variable, setting, file -> ContainerImageVariables.content(variable, file));
    }

    private void derive(String variable, String setting, Function<Path, String> value) {
        if (merged.find(setting).isEmpty() || replaces(setting)) {
            variables
                    .get(variable)
                    .map(DIRECTORY::resolve)
                    .ifPresent(file -> merged.put(setting, value.apply(file), variable));
        }
    }

    /// The images apply these variables, over any other value, only if an advertised listener's
    /// name ends in `SSL`. With other names users set the settings themselves, and those must stay.
    private boolean replaces(String setting) {
        return merged.text("advertised.listeners").contains("SSL://")
                && !merged.find(setting).orElseThrow().source().equals(ClassifiedSetting.OVERRIDE);
    }
}

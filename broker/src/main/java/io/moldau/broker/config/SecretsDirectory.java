package io.moldau.broker.config;

import java.nio.file.Path;
import java.util.function.Function;

/// Derives the key store and trust store settings as the apache/kafka and Confluent images do, from
/// variables that name files in `/etc/kafka/secrets`. An absolute name is used as it is.
final class SecretsDirectory {
    private static final Path DIRECTORY = Path.of("/etc/kafka/secrets");

    private final ImageVariables variables;
    private final GivenSettings given;

    private SecretsDirectory(ImageVariables variables, GivenSettings given) {
        this.variables = variables;
        this.given = given;
    }

    static void apply(ImageVariables variables, GivenSettings given) {
        var listeners = given.listeners();
        if (listeners.names().stream().noneMatch(listeners::usesTls)) {
            return;
        }
        var secrets = new SecretsDirectory(variables, given);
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
        derive(variable, setting, file -> ImageVariables.content(variable, file));
    }

    private void derive(String variable, String setting, Function<Path, String> value) {
        if (given.find(setting).isEmpty() || replaces(setting)) {
            variables
                    .get(variable)
                    .map(DIRECTORY::resolve)
                    .ifPresent(file -> given.put(setting, value.apply(file), variable));
        }
    }

    /// The images apply these variables, over any other value, only if an advertised listener's
    /// name ends in `SSL`. With other names users set the settings themselves, and those must stay.
    private boolean replaces(String setting) {
        return given.text("advertised.listeners").contains("SSL://")
                && !given.find(setting).orElseThrow().source().equals(StartSettings.OVERRIDE);
    }
}

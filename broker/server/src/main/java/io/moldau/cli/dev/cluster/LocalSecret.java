package io.moldau.cli.dev.cluster;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.jspecify.annotations.NullMarked;

/// The secret with which the nodes of a secured cluster on this machine authenticate each other.
@NullMarked
public final class LocalSecret {
    private static final String SETTING = "cluster.secret.file";
    private static final String FILE = "cluster.secret";

    private LocalSecret() {}

    /// Returns the setting to add, if the cluster needs a secret and `settings` choose no other
    /// protection. A cluster that once had the secret keeps it.
    public static Map<String, String> settings(
            Map<String, String> settings, Path clusterDirectory) {
        boolean isChosen =
                settings.keySet().stream()
                        .anyMatch(name -> name.matches("cluster\\.(secret|tls|protection).*"));
        boolean isSecured =
                settings.containsKey("authorizer.class.name")
                        || settings.getOrDefault("listener.security.protocol.map", "")
                                .matches("(?i).*:\\s*(SASL|SSL).*");
        return !isChosen && (isSecured || Files.exists(clusterDirectory.resolve(FILE)))
                ? Map.of(SETTING, LocalStore.keyFile(clusterDirectory, FILE, SETTING).toString())
                : Map.of();
    }
}

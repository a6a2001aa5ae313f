package io.moldau.broker.config;

import io.moldau.broker.config.definition.ClusterSettings;
import io.moldau.env.TextFile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;

/// The shared secret with which nodes authenticate to each other, or the file that contains it.
///
/// @param required whether a node that does not authenticate with the secret is rejected
public record ClusterSecret(Optional<String> text, Optional<Path> file, boolean required) {
    /// A shorter secret could be brute-forced from a captured handshake.
    private static final int LENGTH_MIN = 16;

    static Optional<ClusterSecret> of(BrokerConfig config) {
        var text = config.findPassword(ClusterSettings.SECRET);
        var file = config.find(ClusterSettings.SECRET_FILE).map(Path::of);
        if (text.isPresent() && file.isPresent()) {
            throw new InvalidSettingException(
                    "cluster.secret and cluster.secret.file are both set; remove one of them.");
        }
        return text.isEmpty() && file.isEmpty()
                ? Optional.empty()
                : Optional.of(
                        new ClusterSecret(
                                text, file, config.getBoolean(ClusterSettings.SECRET_REQUIRED)));
    }

    /// Returns the secret.
    ///
    /// @throws InvalidSettingException if its file cannot be read or it is too short
    public String read() {
        var secret = text.orElseGet(() -> firstLine(file.orElseThrow()));
        if (secret.length() < LENGTH_MIN) {
            throw new InvalidSettingException(
                    "cluster.secret is too short (%s characters) and could be guessed; generate one with: openssl rand -hex 32"
                            .formatted(secret.length()));
        }
        return secret;
    }

    private static String firstLine(Path file) {
        try (var lines = TextFile.lines(file)) {
            var line = lines.readLine();
            return line == null ? "" : line.strip();
        } catch (IOException unreadable) {
            throw new InvalidSettingException(
                    "cluster.secret.file cannot be read: %s.".formatted(unreadable.getMessage()));
        }
    }

    @Override
    public String toString() {
        return "ClusterSecret[required=%s]".formatted(required);
    }
}

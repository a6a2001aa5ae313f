package io.moldau.broker.config;

import io.moldau.broker.config.definition.ClusterSettings;
import io.moldau.broker.config.definition.Setting;
import io.moldau.broker.setting.InvalidSettingException;
import io.moldau.env.TextFile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;

/// The shared secret with which nodes authenticate to each other.
///
/// @param previous the secret that `current` replaces in a rolling restart
/// @param required whether a node that does not authenticate with either is rejected
public record ClusterSecret(Source current, Optional<Source> previous, boolean required) {
    /// A shorter secret could be brute-forced from a captured handshake.
    private static final int LENGTH_MIN = 16;

    static Optional<ClusterSecret> of(SettingValues config) {
        var current = Source.of(config, ClusterSettings.SECRET, ClusterSettings.SECRET_FILE);
        var previous =
                Source.of(
                        config,
                        ClusterSettings.PREVIOUS_SECRET,
                        ClusterSettings.PREVIOUS_SECRET_FILE);
        if (current.isEmpty() && previous.isPresent()) {
            throw new InvalidSettingException(
                    "cluster.secret.previous is set without cluster.secret; set the new secret too.");
        }
        return current.map(source ->
                new ClusterSecret(
                        source, previous, config.getBoolean(ClusterSettings.SECRET_REQUIRED)));
    }

    /// A secret, or the file that contains it.
    ///
    /// @param setting the name of the setting for the text
    public record Source(String setting, Optional<String> text, Optional<Path> file) {
        private static Optional<Source> of(SettingValues config, Setting ofText, Setting ofFile) {
            var text = config.findPassword(ofText);
            var file = config.find(ofFile).map(Path::of);
            if (text.isPresent() && file.isPresent()) {
                throw new InvalidSettingException(
                        "%s and %s are both set; remove one of them."
                                .formatted(ofText.name(), ofFile.name()));
            }
            return text.isEmpty() && file.isEmpty()
                    ? Optional.empty()
                    : Optional.of(new Source(ofText.name(), text, file));
        }

        /// Returns the secret.
        ///
        /// @throws InvalidSettingException if its file cannot be read or it is too short
        public String read() {
            var secret = text.orElseGet(() -> firstLine(file.orElseThrow()));
            if (secret.length() < LENGTH_MIN) {
                throw new InvalidSettingException(
                        "%s is too short (%s characters) and could be guessed; generate one with: openssl rand -hex 32"
                                .formatted(setting, secret.length()));
            }
            return secret;
        }

        /// Returns true if the secret reaches the minimum length only with bytes that are not
        /// UTF-8. Every release reads those as U+FFFD, so they do not distinguish one secret from
        /// another.
        public boolean isMostlyMalformed() {
            return read().replace("\ufffd", "").length() < LENGTH_MIN;
        }

        private String firstLine(Path path) {
            try (var lines = TextFile.lines(path)) {
                var line = lines.readLine();
                return line == null ? "" : line.strip();
            } catch (IOException unreadable) {
                throw new InvalidSettingException(
                        "%s.file cannot be read: %s.".formatted(setting, unreadable.getMessage()));
            }
        }

        /// Omits the secret.
        @Override
        public String toString() {
            return setting;
        }
    }
}

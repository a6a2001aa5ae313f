package io.moldau.broker.config;

import java.util.Locale;
import java.util.Optional;

/// The effect of one configured setting or environment variable.
///
/// @param reason completes a sentence that starts with the name; empty for a setting that is simply
///   applied
public record SettingEffect(Status status, String reason) {
    static final SettingEffect HONORED = new SettingEffect(Status.HONORED, "");

    public enum Status {
        HONORED,
        /// The node starts and logs one warning.
        IGNORED,
        /// The node does not start, unless `ignored.settings` lists the name.
        REFUSED,

        /// The node does not start with this value.
        INVALID;

        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    static SettingEffect honored(String note) {
        return new SettingEffect(Status.HONORED, note);
    }

    static SettingEffect ignored(String reason) {
        return new SettingEffect(Status.IGNORED, reason);
    }

    static SettingEffect refused(String reason) {
        return new SettingEffect(Status.REFUSED, reason);
    }

    /// Returns the message for the operator; empty for a setting that is honored.
    public Optional<String> message(String name) {
        String end = reason.endsWith("?") ? "" : ".";
        return status == Status.HONORED ? Optional.empty() : Optional.of(name + " " + reason + end);
    }
}

package io.moldau.broker.config;

import io.moldau.env.UrlSecrets;
import java.util.Optional;

/// One configured setting or environment variable, and its effect.
///
/// @param value as the operator wrote it, without the login of a URL; empty if it is or may be a
///   secret
/// @param source the settings file, `--override`, or the name of an environment variable
public record ClassifiedSetting(
        String name, Optional<String> value, String source, SettingEffect effect) {

    static final String OVERRIDE = "--override";
    static final String FILE = "the settings file";
    static final String PACKAGE = "the package";

    public ClassifiedSetting {
        value = value.map(text -> UrlSecrets.hideInSetting(name, text));
    }

    public boolean isFromFile() {
        return source.equals(FILE);
    }

    public ClassifiedSetting invalid() {
        return new ClassifiedSetting(
                name, value, source, new SettingEffect(SettingEffect.Status.INVALID, ""));
    }

    Optional<String> message(SettingEffect.Status status) {
        return effect.status() == status ? effect.message(name) : Optional.empty();
    }
}

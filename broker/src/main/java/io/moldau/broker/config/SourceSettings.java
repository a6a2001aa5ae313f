package io.moldau.broker.config;

import static io.moldau.broker.config.Setting.ofType;
import static io.moldau.broker.config.Setting.unset;

import java.util.List;
import org.apache.kafka.common.config.ConfigDef;

/// The settings that say how the other settings are read.
final class SourceSettings {
    static final List<Setting> ALL =
            List.of(
                    ofType(
                            ConfigProviders.NAMES,
                            ConfigDef.Type.LIST,
                            "",
                            "The names of the config providers that resolve ${NAME:[PATH:]KEY} in"
                                    + " other settings. config.providers.NAME.class names the class"
                                    + " of each, and config.providers.NAME.param.* its parameters."
                                    + " A reference that cannot be resolved stops the start."),
                    unset(
                            GivenSettings.IGNORED,
                            ConfigDef.Type.LIST,
                            "Settings and environment variables that the node treats as not set,"
                                    + " so that it starts in spite of one that it refuses. Each"
                                    + " gives a warning."));

    private SourceSettings() {}
}

package io.moldau.broker.config.definition;

import static io.moldau.broker.config.definition.Setting.ofList;
import static io.moldau.broker.config.definition.Setting.withoutDefault;

import java.util.List;
import org.apache.kafka.common.config.ConfigDef;

/// Defines the settings that control how the other settings are read.
public final class SourceSettings {
    public static final List<Setting> ALL =
            List.of(
                    ofList(
                            "config.providers",
                            "",
                            "The names of the config providers that resolve ${NAME:[PATH:]KEY} in"
                                    + " other settings. config.providers.NAME.class names the class of"
                                    + " each, and config.providers.NAME.param.* its parameters. The"
                                    + " node does not start if a reference cannot be resolved."),
                    withoutDefault(
                            "ignored.settings",
                            ConfigDef.Type.LIST,
                            "Settings and environment variables that the node treats as not set, so"
                                    + " that it can start despite a refused one. The node logs a"
                                    + " warning for each."));

    private SourceSettings() {}
}

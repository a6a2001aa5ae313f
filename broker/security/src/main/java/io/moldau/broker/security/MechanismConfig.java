package io.moldau.broker.security;

import static io.moldau.broker.security.ListenerContext.SERVER_HANDLER;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import javax.security.auth.login.AppConfigurationEntry;
import org.apache.kafka.common.security.plain.internals.PlainServerCallbackHandler;
import org.apache.kafka.common.security.scram.internals.ScramServerCallbackHandler;

/// The configuration of one SASL mechanism on one listener.
record MechanismConfig(ListenerContext listener, String name, List<AppConfigurationEntry> jaas) {

    static final String KERBEROS_SERVICE = "sasl.kerberos.service.name";

    /// Naming one of these is the same as naming none.
    private static final Set<Class<?>> DEFAULT_HANDLERS =
            Set.of(PlainServerCallbackHandler.class, ScramServerCallbackHandler.class);

    boolean isBuiltIn() {
        return MechanismNames.isBuiltIn(name);
    }

    /// The full key of a setting for this listener and mechanism.
    String key(String setting) {
        return listener.options().prefix() + prefixed(setting);
    }

    String prefixed(String setting) {
        return ListenerContext.prefix(name) + setting;
    }

    Map<String, Object> configs() {
        return listener.configs(name);
    }

    /// The server callback handler that is configured instead of the built-in one.
    Optional<Class<?>> handlerClass() {
        return listener.pluginClass(prefixed(SERVER_HANDLER))
                .filter(type -> !DEFAULT_HANDLERS.contains(type));
    }

    /// The values that a dynamic change can affect. While they are equal, the plug-ins are kept.
    List<Optional<Object>> dynamicValues() {
        var configs = configs();
        return List.of(
                Optional.of(name),
                Optional.ofNullable(configs.get(prefixed(JaasEntries.SETTING))),
                Optional.ofNullable(configs.get(KERBEROS_SERVICE))
                        .filter(_ -> name.equals(MechanismNames.GSSAPI)));
    }
}

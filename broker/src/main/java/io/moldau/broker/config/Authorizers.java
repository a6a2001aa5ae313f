package io.moldau.broker.config;

import io.moldau.broker.config.definition.AccessSettings;
import java.util.Optional;
import java.util.Set;

/// Interprets `authorizer.class.name`. The names of Kafka's own authorizers, including those for
/// ZooKeeper, select the built-in authorizer; every other name selects a plug-in.
public final class Authorizers {
    public static final String SETTING = "authorizer.class.name";

    private static final Set<String> BUILT_IN =
            Set.of(
                    "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
                    "kafka.security.authorizer.AclAuthorizer",
                    "kafka.security.auth.SimpleAclAuthorizer");

    private Authorizers() {}

    /// Whether the node with these settings has an authorizer, built in or as a plug-in.
    public static boolean isEnabled(BrokerConfig config) {
        return config.find(AccessSettings.AUTHORIZER_CLASS_NAME).isPresent();
    }

    public static boolean isPlugin(String className) {
        return !className.isBlank() && !BUILT_IN.contains(className.strip());
    }

    /// Returns the class of the authorizer plug-in; empty if there is no authorizer or it is the
    /// built-in one.
    public static Optional<String> plugin(BrokerConfig config) {
        return config.find(AccessSettings.AUTHORIZER_CLASS_NAME).filter(Authorizers::isPlugin);
    }
}

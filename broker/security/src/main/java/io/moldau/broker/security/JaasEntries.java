package io.moldau.broker.security;

import io.moldau.broker.setting.InvalidSettingException;
import java.util.List;
import javax.security.auth.login.AppConfigurationEntry;
import javax.security.auth.spi.LoginModule;
import org.apache.kafka.common.network.ListenerName;
import org.apache.kafka.common.security.JaasContext;

/// Reads the JAAS entries of a listener and mechanism, from `sasl.jaas.config` or the JAAS file.
final class JaasEntries {
    static final String SETTING = "sasl.jaas.config";
    static final String KERBEROS_MODULE = "com.sun.security.auth.module.Krb5LoginModule";

    private static final String FILE_PROPERTY = "java.security.auth.login.config";
    private static final String KAFKA_MODULES = "org.apache.kafka.common.security.";

    private JaasEntries() {}

    /// @return empty if there is neither the setting nor a file
    /// @throws InvalidSettingException if the entries cannot be parsed or name a login module that
    ///   cannot be used; the message does not repeat their text, which contains passwords
    static List<AppConfigurationEntry> read(ListenerContext listener, String mechanism) {
        var name = ListenerContext.prefix(mechanism) + SETTING;
        boolean isSet = listener.settings().containsKey(name);
        var source = isSet ? listener.options().prefix() + name : FILE_PROPERTY;
        List<AppConfigurationEntry> entries;
        try {
            entries =
                    JaasContext.loadServerContext(
                                    new ListenerName(listener.name()),
                                    mechanism,
                                    listener.settings())
                            .configurationEntries();
        } catch (IllegalArgumentException | SecurityException invalid) {
            if (!isSet && System.getProperty(FILE_PROPERTY) == null) {
                return List.of();
            }
            var message = String.valueOf(invalid.getMessage());
            throw new InvalidSettingException(
                    "The JAAS configuration of listener %s for %s cannot be read from %s: %s"
                            .formatted(
                                    listener.name(),
                                    mechanism,
                                    source,
                                    message.contains(" is not allowed. Update System property")
                                            ? message
                                            : "expected CLASS required OPTION=\"value\"; and, in a"
                                                    + " file, a KafkaServer section."));
        }
        for (var entry : custom(entries)) {
            if (isSet) {
                requireStaticModule(listener, source, entry.getLoginModuleName());
            }
            listener.plugins().load(source, entry.getLoginModuleName(), LoginModule.class);
        }
        return entries;
    }

    /// A dynamic change may change the options of a custom login module, but cannot load a class.
    private static void requireStaticModule(ListenerContext listener, String key, String module) {
        var original = listener.options().staticOriginals().getOrDefault(key, "");
        if (!List.of(original.split("[\\s\"]+", -1)).contains(module)) {
            throw new InvalidSettingException(
                    "%s cannot be changed to the login module %s while the broker runs; set it where the broker is started."
                            .formatted(key, module));
        }
    }

    /// The entries whose login module is neither Kafka's nor the JDK's Kerberos module.
    static List<AppConfigurationEntry> custom(List<AppConfigurationEntry> entries) {
        return withoutKafkaModules(entries).stream()
                .filter(entry -> !entry.getLoginModuleName().equals(KERBEROS_MODULE))
                .toList();
    }

    static List<AppConfigurationEntry> withoutKafkaModules(List<AppConfigurationEntry> entries) {
        return entries.stream()
                .filter(entry -> !entry.getLoginModuleName().startsWith(KAFKA_MODULES))
                .toList();
    }
}

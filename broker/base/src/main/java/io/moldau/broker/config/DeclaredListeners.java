package io.moldau.broker.config;

import io.moldau.broker.text.CommaList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.UnaryOperator;

/// The listener names that occur in settings that have not been validated yet, with their security
/// protocols. [ListenerParser] reports malformed entries later; here they are skipped.
///
/// @param protocols upper-case protocol by lower-case listener name, as `listener.name.` spells it
record DeclaredListeners(Map<String, String> protocols) {
    /// @param settings returns the value of a setting, or an empty string
    static DeclaredListeners in(UnaryOperator<String> settings) {
        Map<String, String> mapped = new LinkedHashMap<>();
        for (String pair : CommaList.items(settings.apply("listener.security.protocol.map"))) {
            int colon = pair.lastIndexOf(':');
            if (colon > 0) {
                mapped.put(lower(pair.substring(0, colon)), pair.substring(colon + 1).strip());
            }
        }
        Map<String, String> protocols = new LinkedHashMap<>();
        for (String setting :
                List.of("listeners", "advertised.listeners", "controller.listener.names")) {
            for (String item : CommaList.items(settings.apply(setting))) {
                String name = lower(item.split("://", 2)[0]);
                protocols.put(name, mapped.getOrDefault(name, name).toUpperCase(Locale.ROOT));
            }
        }
        if (settings.apply("listeners").isBlank()) {
            protocols.putIfAbsent("plaintext", mapped.getOrDefault("plaintext", "PLAINTEXT"));
        }
        // A controller-only node does not bind the inter-broker listener, but shares its settings.
        String interBroker = lower(settings.apply("inter.broker.listener.name"));
        if (mapped.containsKey(interBroker)) {
            protocols.putIfAbsent(interBroker, mapped.get(interBroker).toUpperCase(Locale.ROOT));
        }
        return new DeclaredListeners(protocols);
    }

    private static String lower(String name) {
        return name.strip().toLowerCase(Locale.ROOT);
    }

    Set<String> names() {
        return protocols.keySet();
    }

    boolean usesTls(String name) {
        return Set.of("SSL", "SASL_SSL").contains(protocols.getOrDefault(name, ""));
    }

    boolean usesSasl(String name) {
        return Set.of("SASL_PLAINTEXT", "SASL_SSL").contains(protocols.getOrDefault(name, ""));
    }
}

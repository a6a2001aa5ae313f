package io.moldau.cli;

import io.moldau.broker.config.BrokerConfig;
import io.moldau.broker.config.ListenerSpec;
import io.moldau.broker.net.BoundListener;
import java.util.Comparator;
import java.util.List;
import org.apache.kafka.common.security.auth.SecurityProtocol;

/// Builds the connection options for the example commands in the startup banner. It selects the
/// listener that needs the least client configuration.
final class ClientLine {
    private static final List<SecurityProtocol> BY_EASE =
            List.of(
                    SecurityProtocol.PLAINTEXT,
                    SecurityProtocol.SSL,
                    SecurityProtocol.SASL_PLAINTEXT,
                    SecurityProtocol.SASL_SSL);

    private ClientLine() {}

    static String options(BrokerConfig config, List<BoundListener> bound) {
        var easiest =
                config.listeners().stream()
                        .min(
                                Comparator.comparingInt(
                                        spec -> BY_EASE.indexOf(spec.securityProtocol())))
                        .orElseThrow();
        var address =
                bound.stream()
                        .filter(listener -> listener.name().equals(easiest.name()))
                        .findFirst()
                        .orElseThrow();
        return "-b " + dialled(address) + proofs(easiest, config);
    }

    private static String dialled(BoundListener bound) {
        return (isEverywhere(bound) ? "localhost" : bound.host()) + ":" + bound.port();
    }

    static boolean isEverywhere(BoundListener bound) {
        return bound.host().isEmpty()
                || bound.host().equals("0.0.0.0")
                || bound.host().equals("::");
    }

    private static String proofs(ListenerSpec listener, BrokerConfig config) {
        var protocol = listener.securityProtocol();
        if (protocol == SecurityProtocol.PLAINTEXT) {
            return "";
        }
        var settings = config.securityOf(listener);
        var mechanisms = (List<?>) settings.get("sasl.enabled.mechanisms");
        boolean asksForUser = protocol != SecurityProtocol.SSL;
        // With Kafka's default, GSSAPI only, and no JAAS configuration, a listener offers SCRAM.
        boolean byScram =
                mechanisms.contains("SCRAM-SHA-512") || mechanisms.equals(List.of("GSSAPI"));
        if (settings.get("ssl.client.auth").equals("required")
                || (asksForUser && !byScram && !mechanisms.contains("PLAIN"))) {
            return " --command-config client.properties";
        }
        var trust = protocol == SecurityProtocol.SASL_PLAINTEXT ? "" : " --trust ca.pem";
        if (!asksForUser) {
            return trust;
        }
        return trust + " --user NAME" + (byScram ? "" : " -X sasl.mechanism=PLAIN");
    }
}

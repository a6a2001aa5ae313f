package io.moldau.cli.node;

import io.moldau.broker.config.BrokerConfig;
import io.moldau.broker.config.ListenerSpec;
import io.moldau.broker.net.BoundListener;
import java.util.Comparator;
import java.util.List;
import org.apache.kafka.common.security.auth.SecurityProtocol;

/// Builds the connection options for the example commands in the startup banner. It selects the
/// listener that needs the least client configuration.
final class ExampleClientArgs {
    private static final List<SecurityProtocol> SIMPLEST_FIRST =
            List.of(
                    SecurityProtocol.PLAINTEXT,
                    SecurityProtocol.SSL,
                    SecurityProtocol.SASL_PLAINTEXT,
                    SecurityProtocol.SASL_SSL);

    private ExampleClientArgs() {}

    static String options(BrokerConfig config, List<BoundListener> bound) {
        var simplest =
                config.listeners().stream()
                        .min(
                                Comparator.comparingInt(
                                        spec -> SIMPLEST_FIRST.indexOf(spec.securityProtocol())))
                        .orElseThrow();
        var address =
                bound.stream()
                        .filter(listener -> listener.name().equals(simplest.name()))
                        .findFirst()
                        .orElseThrow();
        return "-b " + connectAddress(address) + securityOptions(simplest, config);
    }

    private static String connectAddress(BoundListener bound) {
        return (isWildcard(bound) ? "localhost" : bound.host()) + ":" + bound.port();
    }

    static boolean isWildcard(BoundListener bound) {
        return bound.host().isEmpty()
                || bound.host().equals("0.0.0.0")
                || bound.host().equals("::");
    }

    private static String securityOptions(ListenerSpec listener, BrokerConfig config) {
        var protocol = listener.securityProtocol();
        if (protocol == SecurityProtocol.PLAINTEXT) {
            return "";
        }
        var settings = config.securityOf(listener);
        var mechanisms = (List<?>) settings.get("sasl.enabled.mechanisms");
        boolean usesSasl = protocol != SecurityProtocol.SSL;
        // With Kafka's default, GSSAPI only, and no JAAS configuration, a listener offers SCRAM.
        boolean offersScram =
                mechanisms.contains("SCRAM-SHA-512") || mechanisms.equals(List.of("GSSAPI"));
        if (settings.get("ssl.client.auth").equals("required")
                || (usesSasl && !offersScram && !mechanisms.contains("PLAIN"))) {
            return " --command-config client.properties";
        }
        var trust = protocol == SecurityProtocol.SASL_PLAINTEXT ? "" : " --trust ca.pem";
        if (!usesSasl) {
            return trust;
        }
        return trust + " --user NAME" + (offersScram ? "" : " -X sasl.mechanism=PLAIN");
    }
}

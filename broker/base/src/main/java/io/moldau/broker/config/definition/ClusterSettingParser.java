package io.moldau.broker.config.definition;

import io.moldau.env.HostPort;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import org.apache.kafka.common.config.ConfigDef.LambdaValidator;
import org.apache.kafka.common.config.ConfigDef.Range;
import org.apache.kafka.common.config.ConfigDef.Validator;
import org.apache.kafka.common.config.ConfigException;

/// Parses and validates the addresses in the cluster and admin settings, and defines their default
/// ports.
public final class ClusterSettingParser {
    public static final int CLUSTER_PORT = 9094;

    /// Broker-only nodes use 9700 to 9799, a range that Kafka listeners do not commonly use.
    public static final int BROKER_PORT_FIRST = 9700;

    public static final int BROKER_PORT_COUNT = 100;
    public static final int ADMIN_PORT = 9644;
    public static final String NONE = "none";
    public static final String REPLACE_AFTER = "quorum.voter.replace.after.ms";
    public static final String REPLACE_AFTER_WITH_UNIT = "quorum.voter.replace.after";
    public static final List<String> TLS =
            List.of("cluster.tls.certificate", "cluster.tls.key", "cluster.tls.trusted");

    /// Settings are stricter than [HostPort#parse]: an IPv6 address requires brackets.
    private static final Pattern SYNTAX =
            Pattern.compile("(?:\\[[:.%\\w]+\\]|[^:\\[\\]\\s/,]*)(?::\\d+)?");

    /// A shorter timeout spans too few heartbeats to tell a stall from a late heartbeat.
    static final Validator STALL_TIMEOUT =
            LambdaValidator.with(
                    (name, value) -> {
                        if ((long) value != -1) {
                            Range.between(1_000, Integer.MAX_VALUE).ensureValid(name, value);
                        }
                    },
                    () -> "-1, or at least 1000");

    static final Validator ADDRESS =
            LambdaValidator.with(
                    (name, value) -> checkAddress(name, (String) value, CLUSTER_PORT),
                    () -> "HOST:PORT");

    static final Validator HOST =
            LambdaValidator.with(
                    (name, value) -> {
                        try {
                            var _ = HostPort.parse((String) value, 0);
                        } catch (IllegalArgumentException e) {
                            throw new ConfigException(name, value, e.getMessage());
                        }
                    },
                    () -> "HOST, HOST:PORT or none");
    static final Validator ADDRESS_OR_NONE =
            LambdaValidator.with(
                    (name, value) -> {
                        if (!NONE.equals(value)) {
                            checkAddress(name, (String) value, ADMIN_PORT);
                        }
                    },
                    () -> "HOST:PORT or none");

    static final Validator ADDRESSES =
            LambdaValidator.with(
                    (name, value) -> checkPeerAddresses(name, (List<?>) value),
                    () -> "HOST:PORT,HOST:PORT,...");

    private ClusterSettingParser() {}

    private static void checkAddress(String name, String text, int defaultPort) {
        if (text != null && !text.isEmpty() && parse(text, defaultPort).isEmpty()) {
            throw new ConfigException(name, text, "Value must be HOST:PORT, such as 10.0.0.1:9094");
        }
    }

    private static void checkPeerAddresses(String name, List<?> addresses) {
        if (addresses == null) {
            return;
        }
        for (Object address : addresses) {
            boolean hasHost =
                    parse((String) address, CLUSTER_PORT)
                            .filter(parsed -> !HostPort.isWildcard(parsed.host()))
                            .isPresent();
            if (!hasHost) {
                throw new ConfigException(
                        name, address, "Value must be HOST or HOST:PORT, such as 10.0.0.1:9094");
            }
        }
    }

    /// Parses `HOST` or `HOST:PORT`. Returns empty if `text` is not a valid address.
    public static Optional<HostPort> parse(String text, int defaultPort) {
        if (text.isBlank() || !SYNTAX.matcher(text.strip()).matches()) {
            return Optional.empty();
        }
        try {
            return Optional.of(HostPort.parse(text, defaultPort));
        } catch (IllegalArgumentException _) {
            return Optional.empty();
        }
    }

    public static List<HostPort> addresses(List<String> texts) {
        List<HostPort> addresses = new ArrayList<>();
        for (String text : texts) {
            parse(text, CLUSTER_PORT)
                    .filter(parsed -> !addresses.contains(parsed))
                    .ifPresent(addresses::add);
        }
        return List.copyOf(addresses);
    }
}

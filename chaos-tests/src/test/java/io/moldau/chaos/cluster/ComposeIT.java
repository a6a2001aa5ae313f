package io.moldau.chaos.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.chaos.run.AcceptanceSupport;
import io.moldau.chaos.run.BrokerProcess;
import io.moldau.chaos.run.ClusterProcess;
import io.moldau.testing.TestClients;
import io.moldau.testing.Tier;
import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.Node;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Runs the three nodes of the Compose file without containers. Each has the same environment, its
/// own directory, and a loopback address instead of its host name.
@Tag(Tier.FULL)
class ComposeIT {
    private static final Pattern SERVICE = Pattern.compile("^  (kafka\\d):$");
    private static final Pattern VARIABLE = Pattern.compile("^      ([A-Z_]+): (.*)$");
    private static final Pattern EXTERNAL = Pattern.compile("EXTERNAL://.*:(\\d+)");
    private static final Pattern INTERNAL = Pattern.compile("INTERNAL://([^:]+):(\\d+)");

    @Test
    void startsAClusterWithInternalAndExternalListeners() throws Exception {
        var services = services();
        assertThat(services).hasSize(3);
        var cluster = new ClusterProcess();
        try {
            services.forEach((name, environment) -> cluster.add(broker(name, environment)));
            cluster.start();
            var external = bootstrap(services, EXTERNAL, "127.0.0.1");
            var internal = bootstrap(services, INTERNAL, null);
            try (var view = new ClusterView(external)) {
                view.awaitNodes(3);
            }
            TestClients.of(external).createTopic(new NewTopic("orders", 3, (short) 3));
            assertThat(advertisedAddresses(external))
                    .containsExactlyInAnyOrder(external.split(","));
            assertThat(advertisedAddresses(internal))
                    .containsExactlyInAnyOrder(internal.split(","));
            assertThat(advertisedAddresses(internal))
                    .allMatch(address -> !address.startsWith("127.0.0.1:"));
            // Also verifies that each node shuts down in time.
            cluster.close();
        } finally {
            cluster.kill();
        }
    }

    private static BrokerProcess broker(String name, Map<String, String> environment) {
        int port = Integer.parseInt(matchListener(EXTERNAL, environment).group(1));
        var full = new HashMap<>(environment);
        full.put("KAFKA_LOG_DIRS", "data");
        full.put("MOLDAU_ADMIN_LISTEN", "none");
        return AcceptanceSupport.bare("compose-" + name, port, full);
    }

    private static MatchResult matchListener(Pattern pattern, Map<String, String> environment) {
        return pattern.matcher(environment.get("KAFKA_ADVERTISED_LISTENERS"))
                .results()
                .findFirst()
                .orElseThrow();
    }

    private static String bootstrap(
            Map<String, Map<String, String>> services, Pattern listener, String host) {
        var all = new ArrayList<String>();
        for (var environment : services.values()) {
            var match = matchListener(listener, environment);
            all.add(
                    host == null
                            ? match.group(1) + ":" + match.group(2)
                            : host + ":" + match.group(1));
        }
        return String.join(",", all);
    }

    /// Returns the addresses that are advertised to a client of one listener.
    private static List<String> advertisedAddresses(String bootstrap) throws Exception {
        try (var admin = TestClients.of(bootstrap).admin()) {
            return admin.describeCluster().nodes().get().stream().map(ComposeIT::address).toList();
        }
    }

    private static String address(Node node) {
        return node.host() + ":" + node.port();
    }

    /// Returns each service's environment, with host names replaced by loopback addresses and fixed
    /// ports by free ones.
    private static Map<String, Map<String, String>> services() throws IOException {
        var file = AcceptanceSupport.checkout().resolve("deploy/container/compose.yaml");
        var services = new LinkedHashMap<String, Map<String, String>>();
        var ports = new HashMap<String, String>();
        String service = "";
        for (var line : Files.readAllLines(file)) {
            var name = SERVICE.matcher(line);
            var variable = VARIABLE.matcher(line);
            if (name.matches()) {
                service = name.group(1);
            } else if (variable.matches()) {
                services.computeIfAbsent(service, _ -> new LinkedHashMap<>())
                        .put(variable.group(1), toLoopback(variable.group(2), ports));
            }
        }
        return services;
    }

    private static String toLoopback(String value, Map<String, String> ports) {
        var hosts =
                value.replace("${DOCKER_HOST_IP:-127.0.0.1}", "127.0.0.1")
                        .replaceAll("kafka(\\d)", "127.0.0.1$1");
        return Pattern.compile("(?<=\\d:)1?909\\d\\b")
                .matcher(hosts)
                .replaceAll(match ->
                        ports.computeIfAbsent(
                                match.group(),
                                _ -> Integer.toString(AcceptanceSupport.freePort())));
    }
}

package io.moldau.broker.app;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.moldau.env.FreePorts;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SecuredJoinTest {
    private static final Map<String, String> ACLS =
            Map.of("authorizer.class.name", TestNodes.SECURED.get("authorizer.class.name"));
    private static final String SECRET = TestNodes.SECURED.get("cluster.secret");

    @TempDir Path directory;
    private final String firstAddress = "127.0.0.1:" + FreePorts.next();

    private Map<String, String> first(Map<String, String> security) {
        var settings = new HashMap<>(security);
        settings.put("log.dir", directory.resolve("first").toString());
        settings.put("cluster.listen", firstAddress);
        return settings;
    }

    private Map<String, String> joining(String name, Map<String, String> security) {
        var settings = new HashMap<>(security);
        settings.put("log.dir", directory.resolve(name).toString());
        settings.put("cluster.listen", "127.0.0.1:" + FreePorts.next());
        settings.put("cluster.join", firstAddress);
        return settings;
    }

    private static Map<String, String> aclsAnd(String name, String value) {
        var settings = new HashMap<>(ACLS);
        settings.put(name, value);
        return settings;
    }

    @Test
    void aSecuredSingleNodeGrowsAfterARestartWithASecret() {
        try (var closed = InProcessNodes.startNode(first(ACLS))) {
            assertThat(closed.clusterSummary().address()).isEmpty();
        }
        var withSecret = aclsAnd("cluster.secret", SECRET);

        try (var first = InProcessNodes.startNode(first(withSecret));
                var _ = InProcessNodes.startNode(joining("second", withSecret))) {
            await().untilAsserted(() -> assertThat(first.clusterSummary().nodeIds()).hasSize(2));
        }
    }

    @Test
    void aClusterThatIsSecuredLaterStartsOnlyWithASecret() {
        var second = joining("second", Map.of());
        try (var first = InProcessNodes.startNode(first(Map.of()));
                var _ = InProcessNodes.startNode(second)) {
            await().until(() -> first.clusterSummary().nodeIds().size() == 2);
        }

        assertThatThrownBy(() -> InProcessNodes.startNode(first(ACLS)).close())
                .hasMessageContainingAll("do not authenticate each other", "cluster.secret");

        var firstRound = aclsAnd("cluster.secret", SECRET);
        firstRound.put("cluster.secret.required", "false");
        try (var nodes = new InProcessNodes()) {
            nodes.startAll(2, id -> id == 1 ? first(firstRound) : second);
            await().until(() -> nodes.node(1).clusterSummary().nodeIds().size() == 2);
        }
    }
}

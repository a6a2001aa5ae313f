package io.moldau.broker.app;

import static io.moldau.broker.app.TestNodes.PASSWORD;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.moldau.broker.admin.model.AccessModel.SetPasswordRequest;
import io.moldau.broker.admin.route.ApiRoutes;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import org.apache.kafka.common.Endpoint;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.server.authorizer.AclCreateResult;
import org.apache.kafka.server.authorizer.AclDeleteResult;
import org.apache.kafka.server.authorizer.Action;
import org.apache.kafka.server.authorizer.AuthorizableRequestContext;
import org.apache.kafka.server.authorizer.AuthorizationResult;
import org.apache.kafka.server.authorizer.Authorizer;
import org.apache.kafka.server.authorizer.AuthorizerServerInfo;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The admin endpoint of a node whose authorizer plug-in hangs or throws.
class FailingAuthorizerTest {
    private static final CompletableFuture<Void> RECOVERED = new CompletableFuture<>();
    private static final AtomicInteger FAILURES = new AtomicInteger();

    @TempDir static Path directory;
    private static InProcessNodes nodes;

    /// Hangs for `guest`, throws for `other`, and allows everything else.
    public static final class Plugin implements Authorizer {
        @Override
        public List<AuthorizationResult> authorize(
                AuthorizableRequestContext client, List<Action> actions) {
            if (client.principal().getName().equals("guest")) {
                RECOVERED.join();
            } else if (client.principal().getName().equals("other")) {
                FAILURES.incrementAndGet();
                throw new IllegalStateException("the backend is down");
            }
            return Collections.nCopies(actions.size(), AuthorizationResult.ALLOWED);
        }

        @Override
        public Map<Endpoint, CompletionStage<Void>> start(AuthorizerServerInfo server) {
            return server.endpoints().stream()
                    .collect(
                            Collectors.toMap(
                                    endpoint -> endpoint,
                                    _ -> CompletableFuture.completedFuture(null)));
        }

        @Override
        public List<CompletionStage<AclCreateResult>> createAcls(
                AuthorizableRequestContext client, List<AclBinding> acls) {
            return List.of();
        }

        @Override
        public List<CompletionStage<AclDeleteResult>> deleteAcls(
                AuthorizableRequestContext client, List<AclBindingFilter> filters) {
            return List.of();
        }

        @Override
        public List<AclBinding> acls(AclBindingFilter filter) {
            return List.of();
        }

        @Override
        public void configure(Map<String, ?> configs) {}

        @Override
        public void close() {}
    }

    @BeforeAll
    static void start() throws Exception {
        var settings = new HashMap<>(TestNodes.SECURED);
        settings.put("authorizer.class.name", Plugin.class.getName());
        settings.put("access.plugin.timeout.ms", "600000");
        settings.put("offsets.topic.num.partitions", "1");
        nodes = TestNodes.withApi(directory, 1, settings);
        var root = nodes.api(1).withPassword("root", PASSWORD);
        root.createTopic("orders", 1, 1, Map.of());
        root.call(ApiRoutes.SET_PASSWORD, new SetPasswordRequest("other", PASSWORD));
        nodes.clients().commit("billing", new TopicPartition("orders", 0), 0);
    }

    @AfterAll
    static void stop() {
        RECOVERED.complete(null);
        nodes.close();
    }

    @Test
    void aProbeOmitsTheNamesWhileThePluginHangs() {
        var guest = nodes.api(1).login("guest", PASSWORD);

        assertThat(guest.send("GET", "/safe-to-stop", "").body())
                .startsWith("{\"safe\":false,\"offline\":[],");

        RECOVERED.complete(null);
        await().atMost(Duration.ofMinutes(2))
                .until(() -> guest.send("GET", "/safe-to-stop", "").body().contains("orders-0"));
    }

    @Test
    void aRequestThatFiltersTopicsAndGroupsCallsAFailingPluginOnce() {
        var response =
                nodes.api(1).withPassword("other", PASSWORD).send("GET", "/api/v1/groups", "");

        assertThat(response.body()).doesNotContain("billing");
        assertThat(FAILURES).hasValue(1);
    }
}

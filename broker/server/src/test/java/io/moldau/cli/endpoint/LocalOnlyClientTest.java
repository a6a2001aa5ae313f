package io.moldau.cli.endpoint;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.moldau.broker.admin.cluster.Caller;
import io.moldau.broker.admin.model.ClusterModel.Client;
import io.moldau.broker.admin.model.TopicModel.TopicSegment;
import io.moldau.broker.admin.resource.ListenerApi;
import io.moldau.broker.app.InProcessNodes;
import io.moldau.broker.app.TestNodes;
import io.moldau.broker.http.HttpMemory;
import io.moldau.proto.admin.PageRequest;
import io.moldau.proto.admin.PageResponse;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.platform.commons.support.HierarchyTraversalMode;
import org.junit.platform.commons.support.ReflectionSupport;

/// The commands' data for an anonymous client that is not on loopback, in a cluster with logins and
/// without an authorizer.
class LocalOnlyClientTest {
    private static final InetAddress OTHER_MACHINE = InetAddress.ofLiteral("203.0.113.1");

    @TempDir static Path directory;
    private static InProcessNodes nodes;
    private static Admin admin;

    @BeforeAll
    static void start() {
        var settings = new HashMap<>(TestNodes.SECURED);
        settings.remove("authorizer.class.name");
        settings.put("listeners", "PLAINTEXT://127.0.0.1:0,SASL_PLAINTEXT://127.0.0.1:0");
        nodes = TestNodes.withApi(directory, 2, settings);
        admin = nodes.clients().admin();
        nodes.clients().createTopic(new NewTopic("orders", Map.of(0, List.of(1), 1, List.of(2))));
        try (var producer = nodes.clients().producer()) {
            for (int partition = 0; partition < 2; partition++) {
                var _ = producer.send(new ProducerRecord<>("orders", partition, null, "one"));
            }
        }
        nodes.clients().commit("billing", "orders", 0);
    }

    @AfterAll
    static void stop() {
        admin.close();
        nodes.close();
    }

    /// The listeners get the requests of the admin API as if they came from `client`.
    private static Diagnostics diagnosticsFrom(InetAddress client) {
        var caller =
                new Caller(KafkaPrincipal.ANONYMOUS, "PLAINTEXT", new InetSocketAddress(client, 1));
        var properties = new Properties();
        properties.putAll(nodes.clients().settings());
        var listeners =
                new ListenerPages(admin, properties) {
                    @Override
                    Optional<PageResponse> callApi(Node node, PageRequest request) {
                        return Optional.of(
                                listenerApiOf(node)
                                        .respond(
                                                caller,
                                                request,
                                                HttpMemory.unlimited().forRequest("")));
                    }
                };
        var locator =
                new EndpointLocator(admin, List.of(nodes.node(1).adminUrl().orElseThrow()), false);
        return new Diagnostics(admin, locator, new EndpointHttp(properties), listeners);
    }

    private static ListenerApi listenerApiOf(Node node) {
        var api =
                ((CompletableFuture<?>) field(field(nodes.node(node.id()), "admin"), "adminApi"))
                        .join();
        var method = ReflectionSupport.findMethod(api.getClass(), "listenerApi").orElseThrow();
        return (ListenerApi) ReflectionSupport.invokeMethod(method, api);
    }

    private static Object field(Object owner, String name) {
        return ReflectionSupport.findFields(
                        owner.getClass(),
                        field -> field.getName().equals(name),
                        HierarchyTraversalMode.TOP_DOWN)
                .stream()
                .map(field -> ReflectionSupport.tryToReadFieldValue(field, owner))
                .flatMap(value -> value.toOptional().stream())
                .findFirst()
                .orElseThrow();
    }

    private static InetAddress ownAddress() throws SocketException {
        var address =
                NetworkInterface.networkInterfaces()
                        .flatMap(NetworkInterface::inetAddresses)
                        .filter(each -> !each.isLoopbackAddress())
                        .findFirst();
        assumeTrue(address.isPresent(), "the machine has only loopback addresses");
        return address.orElseThrow();
    }

    @Test
    void anotherMachineGetsEachNodesOwnSegments() throws Exception {
        var diagnostics = diagnosticsFrom(OTHER_MACHINE);
        var all = admin.describeCluster().nodes().get();

        var segments = diagnostics.segments("orders", false, all);

        assertThat(segments.items()).extracting(TopicSegment::node).containsExactlyInAnyOrder(1, 2);
        assertThat(segments.errors()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({
        "GET, /topics/orders/subjects, 200",
        "GET, /topics/orders, 403",
        "GET, /topics/subjects, 403",
        "GET, /topics/orders%2Fsubjects, 403",
        "GET, /topics/orders/records?x=/subjects, 403",
        "GET, /clients/invalid-producers, 403",
        "DELETE, /topics/orders/subjects, 405"
    })
    void anotherMachineLearnsOnlyWhetherATopicHasSubjects(String method, String path, int status)
            throws Exception {
        var caller =
                new Caller(
                        KafkaPrincipal.ANONYMOUS,
                        "PLAINTEXT",
                        new InetSocketAddress(OTHER_MACHINE, 1));
        var request = PageRequest.newBuilder().setMethod(method).setTarget("/api/v1" + path);

        var response =
                listenerApiOf(admin.describeCluster().controller().get())
                        .respond(caller, request.build(), HttpMemory.unlimited().forRequest(""));

        assertThat(response.getStatus()).isEqualTo(status);
    }

    @Test
    void anotherMachineGetsNoClientsOrGroups() {
        var diagnostics = diagnosticsFrom(OTHER_MACHINE);

        assertThatThrownBy(diagnostics::clients).hasMessageContaining("requires authentication");
        assertThatThrownBy(() -> diagnostics.offsetHistory("billing"))
                .hasMessageContaining("requires authentication");
    }

    @Test
    void theNodesMachineGetsWhatThePagesShow() throws Exception {
        var diagnostics = diagnosticsFrom(ownAddress());

        var clients = diagnostics.clients();

        assertThat(clients.items()).isNotEmpty();
        assertThat(clients.items().stream().map(LocalOnlyClientTest::key)).doesNotHaveDuplicates();
        assertThat(clients.errors()).isEmpty();
        assertThat(diagnostics.denials().errors()).isEmpty();
        assertThat(diagnostics.rebalances("billing")).isEmpty();
        assertThat(diagnostics.sharePartitions("billing")).isEmpty();
        assertThat(diagnostics.offsetExpiry("billing")).isEmpty();
        assertThat(diagnostics.offsetHistory("unknown")).isEmpty();
        assertThatThrownBy(diagnostics::trash).hasMessageContaining("requires authentication");
    }

    private static String key(Client client) {
        return client.node() + " " + client.connection();
    }
}

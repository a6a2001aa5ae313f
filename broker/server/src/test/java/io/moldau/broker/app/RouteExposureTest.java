package io.moldau.broker.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.HandlerRegistry;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.moldau.broker.admin.resource.ApiTestClient;
import io.moldau.env.HostPort;
import io.moldau.peer.PeerChannels;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.platform.commons.support.ReflectionSupport;

/// Tries every route that a node registers without credentials, on a node without authentication
/// and on a secured one, and compares the results with `docs/reference/exposure.md`.
class RouteExposureTest {
    private static final Pattern REGISTRY_ROUTE = Pattern.compile("`([A-Z, ]+|\\*) (/[^`]*)`");

    @TempDir static Path directory;
    private static InProcessNodes open;
    private static InProcessNodes secured;

    @BeforeAll
    static void start() {
        open = start("open", Map.of());
        secured = start("secured", TestNodes.SECURED);
    }

    private static InProcessNodes start(String name, Map<String, String> security) {
        var settings = new HashMap<>(security);
        settings.putAll(RegistryTestClient.ENABLED);
        settings.putAll(RestTestClient.ENABLED);
        settings.put("cluster.listen", TestNodes.freeAddresses(1).getFirst());
        return TestNodes.withApi(directory.resolve(name), 1, settings);
    }

    @AfterAll
    static void stop() {
        open.close();
        secured.close();
    }

    @Test
    void theRoutesOfTheAdminEndpointAreListed() {
        var pages = RouteSample.all(secured.node(1), "any").stream().filter(RouteSample::isPage);

        ExposurePage.assertLists(
                "Admin endpoint", reachOf(pages.toList(), open.api(1), secured.api(1)));
    }

    @Test
    void theRoutesOfTheAdminApiAreListed() {
        var routes =
                RouteSample.all(secured.node(1), "any").stream().filter(route -> !route.isPage());

        ExposurePage.assertMatches(
                "Admin API",
                ExposurePage.entriesOf(reachOf(routes.toList(), open.api(1), secured.api(1))));
    }

    @Test
    void theRoutesOfTheRegistryAreListed() throws IOException {
        var reach =
                reachOf(
                        registryRoutes(),
                        RegistryTestClient.of(open.node(1)).http(),
                        RegistryTestClient.of(secured.node(1)).http());

        ExposurePage.assertMatches("Schema registry", ExposurePage.entriesOf(reach));
    }

    @Test
    void theRoutesOfTheProducePortAreListed() {
        var routes =
                Stream.of(
                                "GET /topics",
                                "GET /v3/clusters",
                                "POST /topics/any",
                                "POST /topics/any/partitions/0",
                                "POST /v3/clusters/id/topics/any/records",
                                "POST /kafka/v3/clusters/id/topics/any/records:batch")
                        .map(line ->
                                new RouteSample(
                                        line, line.split(" ", 2)[0], line.split(" ", 2)[1], ""))
                        .toList();
        var reach =
                reachOf(
                        routes,
                        RestTestClient.of(open.node(1)).http(),
                        RestTestClient.of(secured.node(1)).http());

        ExposurePage.assertMatches("Produce over HTTP", ExposurePage.entriesOf(reach));
    }

    @Test
    void theServicesOfThePortBetweenNodesAreListed() throws Exception {
        ExposurePage.assertLists(
                "Port between nodes",
                List.of(reachOfServices(open.node(1)), reachOfServices(secured.node(1))));
    }

    /// `RoutesDocumentTest` keeps that page equal to the registry's route table.
    private static List<RouteSample> registryRoutes() throws IOException {
        return Files.readAllLines(Path.of("../../docs/develop/schemas.md")).stream()
                .filter(line -> line.startsWith("| `"))
                .flatMap(line -> REGISTRY_ROUTE.matcher(line.split("\\|", -1)[1]).results())
                .flatMap(route ->
                        Stream.of(route.group(1).replace("*", "GET").split(", "))
                                .map(method ->
                                        new RouteSample(
                                                method
                                                        + " "
                                                        + route.group(2).replaceFirst("^/$", "/."),
                                                method,
                                                route.group(2).replaceAll("\\{\\w+}", "1"),
                                                "")))
                .toList();
    }

    /// A node treats a forwarded request like one from another machine.
    private static List<Map<String, String>> reachOf(
            List<RouteSample> routes, ApiTestClient ofOpen, ApiTestClient ofSecured) {
        return Stream.of(ofOpen.with("X-Forwarded-For", "192.0.2.1"), ofSecured)
                .map(client ->
                        routes.stream()
                                .collect(
                                        Collectors.toMap(
                                                RouteSample::route,
                                                route -> reachOf(route.send(client)))))
                .toList();
    }

    private static String reachOf(ApiTestClient.Response response) {
        return switch (response.status()) {
            case 401 -> "Login";
            case 403 -> "Local";
            default -> "Anyone";
        };
    }

    private static Map<String, String> reachOfServices(BrokerNode node) throws Exception {
        var link = (Optional<?>) field(field(node, "membership"), "link");
        var server = ((PeerLink) link.orElseThrow()).server();
        var address = new HostPort("127.0.0.1", server.address().getPort());
        var reach = new TreeMap<String, String>();
        try (var channels = PeerChannels.open(Optional.empty())) {
            for (var service : ((HandlerRegistry) field(server, "services")).getServices()) {
                reach.put(
                        service.getServiceDescriptor().getName(),
                        service.getMethods().stream()
                                        .map(method -> method.getMethodDescriptor())
                                        .allMatch(
                                                method -> isRejected(channels.to(address), method))
                                ? "Nodes"
                                : "Anyone");
            }
        }
        return reach;
    }

    /// The call has no request, so it changes nothing if it reaches the service.
    private static <Q, S> boolean isRejected(Channel channel, MethodDescriptor<Q, S> method) {
        var closed = new CompletableFuture<Status>();
        var call =
                channel.newCall(method, CallOptions.DEFAULT.withDeadlineAfter(1, TimeUnit.MINUTES));
        call.start(
                new ClientCall.Listener<>() {
                    @Override
                    public void onClose(Status status, Metadata trailers) {
                        closed.complete(status);
                    }
                },
                new Metadata());
        call.request(Integer.MAX_VALUE);
        call.halfClose();
        var code = closed.join().getCode();
        assertThat(code).as(method.getFullMethodName()).isNotEqualTo(Status.Code.DEADLINE_EXCEEDED);
        return code == Status.Code.UNAVAILABLE || code == Status.Code.UNAUTHENTICATED;
    }

    private static Object field(Object owner, String name) throws Exception {
        return ReflectionSupport.tryToReadFieldValue(owner.getClass().getDeclaredField(name), owner)
                .get();
    }
}

package io.moldau.cli.dev.control;

import io.moldau.cli.common.CliException;
import io.moldau.cli.dev.cluster.Deadline;
import io.moldau.cli.dev.cluster.Parameters;
import io.moldau.cli.dev.cluster.TestCluster;
import io.moldau.cli.dev.fault.FaultRule;
import io.moldau.cli.dev.fault.RequestFault;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;

/// The routes that add, inspect and cancel request faults.
record RequestFaultRoutes(TestCluster cluster) {
    private static final List<String> ID = List.of("id");

    List<Route> routes() {
        return List.of(
                faultRoute(
                        "fail",
                        List.of("error"),
                        request -> new RequestFault.Fail(error(request.text("error")))),
                faultRoute(
                        "delay",
                        List.of("delayMs"),
                        request -> new RequestFault.Delay(request.number("delayMs", 0))),
                faultRoute("drop-response", List.of(), _ -> new RequestFault.DropResponse()),
                new Route(
                        "GET /requests/fault",
                        ID,
                        (request, _) -> progress(request.number("id", 1))),
                new Route(
                        "DELETE /requests/fault",
                        ID,
                        (request, _) -> cancel(request.number("id", 1))),
                new Route("GET /wait/applied", ID, this::awaitApplied));
    }

    private Route faultRoute(
            String name, List<String> arguments, Function<Parameters, RequestFault> fault) {
        var parameters = new ArrayList<>(List.of("api", "count", "topic", "clientId"));
        parameters.addAll(arguments);
        return new Route(
                "POST /requests/" + name,
                parameters,
                (request, _) -> {
                    var rule =
                            new FaultRule(
                                    api(request.text("api")),
                                    request.find("topic"),
                                    request.find("clientId"),
                                    request.findNumber("count", 1).orElse(1),
                                    fault.apply(request));
                    return progress(cluster.rules().add(rule));
                });
    }

    /// Accepts the name in the protocol guide, such as `OffsetCommit`, and `OFFSET_COMMIT`.
    private static ApiKeys api(String name) {
        return ApiKeys.brokerApis().stream()
                .filter(api -> api.name.equalsIgnoreCase(name) || api.name().equalsIgnoreCase(name))
                .findAny()
                .orElseThrow(() ->
                        CliException.usage(
                                "There is no request type '%s': use a name from Kafka's protocol guide, such as Produce, Fetch or OffsetCommit."
                                        .formatted(name)));
    }

    private static Errors error(String name) {
        return Arrays.stream(Errors.values())
                .filter(error -> error != Errors.NONE && error.name().equalsIgnoreCase(name))
                .findAny()
                .orElseThrow(() ->
                        CliException.usage(
                                "There is no error '%s': use a name from Kafka's protocol guide, such as NOT_LEADER_OR_FOLLOWER."
                                        .formatted(name)));
    }

    private Map<String, ?> progress(int id) {
        var progress = cluster.rules().progress(id);
        return new TreeMap<>(
                Map.of("id", id, "applied", progress.applied(), "remaining", progress.remaining()));
    }

    private Map<String, ?> cancel(int id) {
        cluster.rules().cancel(id);
        return progress(id);
    }

    private Map<String, ?> awaitApplied(Parameters request, Deadline deadline)
            throws InterruptedException {
        int id = request.number("id", 1);
        deadline.await(
                "request fault %s to be applied".formatted(id),
                () -> {
                    var progress = cluster.rules().progress(id);
                    return progress.remaining() == 0
                            ? Optional.empty()
                            : Optional.of(
                                    "%s of %s requests have matched"
                                            .formatted(
                                                    progress.applied(),
                                                    progress.applied() + progress.remaining()));
                });
        return progress(id);
    }
}

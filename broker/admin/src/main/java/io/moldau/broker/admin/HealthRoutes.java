package io.moldau.broker.admin;

import io.moldau.broker.admin.route.NameFilter;
import io.moldau.broker.text.Json;
import io.moldau.metadata.ClusterImage;
import io.moldau.quorum.QuorumStatus;
import java.util.List;
import java.util.function.Supplier;
import java.util.function.ToIntFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// The probes for orchestrators. Each responds with 200, or with 503 and the reason. The status is
/// the same for all clients, but an error message can contain the path of a partition, so not all
/// may read it.
///
/// @param failure the fatal error that requires the node to stop, or an empty string
/// @param recovery the progress of log recovery or of a restore, or an empty string when it is
///   complete
/// @param minInsyncReplicas the setting's value by topic name
/// @param clusterProblem why the metadata quorum has no majority or the node has not completed its
///   start; or an empty string
/// @param localProblem which disk of this node is stalled, or how it is impaired; or an empty
///   string
/// @param warnings the problems with which the node is still ready
public record HealthRoutes(
        int nodeId,
        Supplier<ClusterImage> image,
        Supplier<QuorumStatus> quorum,
        Supplier<String> failure,
        Supplier<String> recovery,
        ToIntFunction<String> minInsyncReplicas,
        Supplier<String> clusterProblem,
        Supplier<String> localProblem,
        Supplier<List<String>> warnings) {
    static final String LIVENESS_PATH = "/livez";

    /// Returns the routes `/livez`, `/readyz` and `/safe-to-stop`.
    public List<Route> routes() {
        var catchUp = new CatchUpCheck(nodeId);
        return List.of(
                Route.unrestricted(LIVENESS_PATH, request -> response(fatalError(request.names()))),
                Route.unrestricted("/readyz", request -> readiness(request, catchUp)),
                Route.unrestricted("/safe-to-stop", request -> safeToStop(request.names())));
    }

    private static AdminResponse response(String problem) {
        return problem.isEmpty() ? AdminResponse.line(200, "ok") : AdminResponse.line(503, problem);
    }

    private static String visible(NameFilter names, String problem, String summary) {
        return problem.isEmpty() || names.showsFreeText()
                ? problem
                : summary
                        + " For the cause, see the node's log, or authenticate as a user with DESCRIBE on the cluster.";
    }

    private String fatalError(NameFilter names) {
        return visible(names, failure.get(), "This node has failed.");
    }

    private AdminResponse readiness(AdminRequest request, CatchUpCheck catchUp) {
        var names = request.names();
        var problem = readinessProblem(names);
        if (problem.isEmpty() && request.isSet("caughtUp")) {
            problem = catchUp.problem(image.get());
        }
        if (!problem.isEmpty()) {
            return response(problem);
        }
        var directories =
                warnings.get().stream()
                        .map(text ->
                                visible(
                                        names,
                                        text,
                                        "A data directory is offline, full or nearly full."));
        var lines = Stream.concat(Stream.of("ok"), directories);
        return AdminResponse.line(200, lines.collect(Collectors.joining("\n")));
    }

    public boolean isReady() {
        return readinessProblem(NameFilter.HIDE_ALL).isEmpty();
    }

    /// Returns an empty string if the node is live, makes progress, is registered and unfenced,
    /// knows the leader of the metadata quorum, and has recovered its logs.
    private String readinessProblem(NameFilter names) {
        var fatalError = fatalError(names);
        if (!fatalError.isEmpty()) {
            return fatalError;
        }
        var stall = localProblem.get();
        if (!stall.isEmpty()) {
            return visible(names, stall, "This node is stalled or impaired.");
        }
        var waiting = clusterProblem.get();
        if (!waiting.isEmpty()) {
            return waiting;
        }
        var self = image.get().node(nodeId);
        if (self == null) {
            return "This node is not registered yet.";
        }
        if (self.fenced()) {
            return "The controller considers this node offline until it sends heartbeats and has caught up with the metadata. If this lasts, check its log and its network.";
        }
        return quorum.get().leaderId() < 0 ? "The metadata quorum has no leader." : recovery.get();
    }

    private AdminResponse safeToStop(NameFilter names) {
        var result = SafeToStop.evaluate(nodeId, image.get(), quorum.get(), minInsyncReplicas);
        return AdminResponse.json(result.isSafe() ? 200 : 503, Json.of(result.asMap(names)));
    }
}

package io.moldau.broker.admin;

import io.moldau.broker.text.Json;
import io.moldau.metadata.ClusterImage;
import io.moldau.quorum.QuorumStatus;
import java.util.List;
import java.util.function.Supplier;
import java.util.function.ToIntFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// The probes for orchestrators. Each responds with 200, or with 503 and the reason.
///
/// @param failure the fatal error that requires the node to stop, or an empty string
/// @param recovery the progress of log recovery, or an empty string when it is complete
/// @param minInsyncReplicas the setting's value by topic name
/// @param quorumProblem why the metadata quorum has no majority, or an empty string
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
        Supplier<String> quorumProblem,
        Supplier<String> localProblem,
        Supplier<List<String>> warnings) {
    static final String LIVENESS_PATH = "/livez";

    /// Returns the routes `/livez`, `/readyz` and `/safe-to-stop`.
    public List<Route> routes() {
        return List.of(
                Route.unrestricted(LIVENESS_PATH, _ -> response(failure.get())),
                Route.unrestricted("/readyz", _ -> readiness()),
                Route.unrestricted("/safe-to-stop", _ -> safeToStop()));
    }

    private static AdminResponse response(String problem) {
        return problem.isEmpty() ? AdminResponse.line(200, "ok") : AdminResponse.line(503, problem);
    }

    private AdminResponse readiness() {
        var problem = readinessProblem();
        if (!problem.isEmpty()) {
            return response(problem);
        }
        var lines = Stream.concat(Stream.of("ok"), warnings.get().stream());
        return AdminResponse.line(200, lines.collect(Collectors.joining("\n")));
    }

    /// Returns an empty string if the node is live, makes progress, is registered and unfenced,
    /// knows the leader of the metadata quorum, and has recovered its logs.
    private String readinessProblem() {
        var fatalError = failure.get();
        if (!fatalError.isEmpty()) {
            return fatalError;
        }
        var stall = localProblem.get();
        if (!stall.isEmpty()) {
            return stall;
        }
        var noMajority = quorumProblem.get();
        if (!noMajority.isEmpty()) {
            return noMajority;
        }
        var self = image.get().node(nodeId);
        if (self == null) {
            return "This node is not registered yet.";
        }
        if (self.fenced()) {
            return "The controller has fenced this node.";
        }
        return quorum.get().leaderId() < 0 ? "The metadata quorum has no leader." : recovery.get();
    }

    private AdminResponse safeToStop() {
        var result = SafeToStop.evaluate(nodeId, image.get(), quorum.get(), minInsyncReplicas);
        return AdminResponse.json(result.isSafe() ? 200 : 503, Json.of(result.asMap()));
    }
}

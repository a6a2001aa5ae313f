package io.moldau.broker.admin.resource;

import io.moldau.broker.admin.cluster.ApiCall;
import io.moldau.broker.admin.model.ProblemList;
import io.moldau.env.Clock;

/// Finds the problems of one feature in the whole cluster.
public interface ProblemSource {
    /// May block.
    ///
    /// @param problems already has those of the nodes, the controller, partitions and groups
    void check(ApiCall call, ProblemList problems);

    static ProblemSource blockedRestores() {
        return (call, problems) ->
                problems.checkRestores(() -> BalancerResource.blockedMoves(call));
    }

    static ProblemSource failingLinks(Clock clock) {
        return (call, problems) ->
                LinkResource.links(call.image(), clock.wallMs()).forEach(problems::checkLink);
    }
}

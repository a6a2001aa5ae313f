package io.moldau.chaos.sim.group;

import io.moldau.chaos.sim.world.SimRandom;
import io.moldau.metadata.CommittedOffsets;
import java.util.function.Consumer;

/// A client outside the group that fetches its committed offsets repeatedly, as an admin tool does.
/// It uses the coordinator that a random node reports, which may be a deposed one.
record SimOffsetMonitor(SimGroup<?> group, SimRandom random) {

    /// Fetches the offsets at random intervals, without waiting for the responses.
    void scheduleFetch() {
        group.cluster().schedule(random.between(20, 200), this::fetchAndRepeat);
    }

    private void fetchAndRepeat() {
        fetchOffsets();
        scheduleFetch();
    }

    private void fetchOffsets() {
        var connection = CoordinatorConnector.open(group.name(), group.cluster(), random);
        if (connection == null) {
            return;
        }
        var minOrders = group.checker().acknowledgedOrders(group.name());
        Consumer<CommittedOffsets> check =
                offsets -> {
                    if (offsets != null) {
                        group.checkFetchedOffsets(offsets, minOrders);
                    }
                };
        connection.sendRequest(
                () -> group.coordinator(connection.node()).fetchOffsets(group.name(), check));
    }
}

package io.moldau.chaos.sim.group;

import io.moldau.broker.coordinator.CoordinatorSeat;
import io.moldau.chaos.sim.cluster.SimCluster;
import io.moldau.chaos.sim.world.Luck;

/// A client outside the group that fetches its committed offsets repeatedly, as an admin tool does.
/// It uses the coordinator that a random node reports, which may be a deposed one.
final class Onlooker {
    private final SimGroup<?> group;
    private final SimCluster cluster;
    private final Luck luck;

    Onlooker(SimGroup<?> group, Luck luck) {
        this.group = group;
        this.cluster = group.cluster();
        this.luck = luck;
    }

    /// Fetches the offsets at random intervals, without waiting for the responses.
    void look() {
        cluster.timeline()
                .in(
                        luck.between(20, 200),
                        () -> {
                            ask();
                            look();
                        });
    }

    private void ask() {
        var asked = cluster.node(1 + luck.below(cluster.mix().nodes()));
        var seat = CoordinatorSeat.of(group.name(), asked.image()).orElseThrow();
        if (!asked.isAlive() || seat.node() < 1 || !cluster.node(seat.node()).isAlive()) {
            return;
        }
        var node = cluster.node(seat.node());
        var known = group.judge().known(group.name());
        new Line(cluster, node)
                .request(() ->
                        group.coordinator(node)
                                .fetchOffsets(
                                        group.name(),
                                        offsets -> {
                                            if (offsets != null) {
                                                group.read(offsets, known);
                                            }
                                        }));
    }
}

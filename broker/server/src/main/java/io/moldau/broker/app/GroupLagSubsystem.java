package io.moldau.broker.app;

import io.moldau.broker.lag.GroupLagCalculator;
import io.moldau.broker.metrics.GroupMetrics;
import io.moldau.broker.metrics.MetricSource;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/// The metrics of consumer groups. Their lag also depends on what the clients' connections have
/// requested.
@NullMarked
record GroupLagSubsystem(CoordinatorSubsystem coordinators, NetworkSubsystem network)
        implements Subsystem {
    @Override
    public List<MetricSource> metrics() {
        var lags =
                new GroupLagCalculator(
                        coordinators.replicaManager(),
                        coordinators.node().quorum()::offsets,
                        network.server()::fetchingClients);
        return List.of(
                new GroupMetrics(
                        () -> lags.read(Subsystem::await),
                        coordinators::memberCounts,
                        coordinators::expiringOffsets));
    }
}

package io.moldau.chaos.harness;

import io.moldau.chaos.fault.MemberChangeCounts;
import io.moldau.chaos.fault.MemberFaultInjector;
import io.moldau.chaos.report.MemberTotals;
import io.moldau.chaos.run.ClusterMonitor;
import io.moldau.chaos.run.ManagedCluster;
import io.moldau.chaos.run.QuorumMembers;
import io.moldau.chaos.run.QuorumViews;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;

/// Checks after the last fault that all nodes have the same voters and observers, and that these
/// are the nodes of the run.
final class FinalMemberCheck {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    private FinalMemberCheck() {}

    static MemberTotals run(
            ManagedCluster cluster,
            ClusterMonitor monitor,
            MemberChangeCounts counts,
            Consumer<String> problems)
            throws InterruptedException {
        try (var views = new QuorumViews(cluster, monitor.clusterId().orElse(""))) {
            var agreed =
                    views.awaitAgreement(
                            now -> MemberFaultInjector.isComplete(now, cluster.ids()), TIMEOUT);
            if (agreed.isEmpty()) {
                problems.accept(
                        "the nodes did not agree on the expected members of the quorum at the end: "
                                + views.describe());
            }
            return new MemberTotals(
                    counts.completed(),
                    counts.failedAttempts(),
                    agreed.map(QuorumMembers::voterIds).orElse(List.of()),
                    agreed.map(QuorumMembers::observerIds).orElse(List.of()));
        }
    }
}

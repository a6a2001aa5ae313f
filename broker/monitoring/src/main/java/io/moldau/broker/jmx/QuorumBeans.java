package io.moldau.broker.jmx;

import io.moldau.broker.metrics.QuorumMetrics;

/// This node's view of the metadata quorum. An offset is the index of a Raft entry.
final class QuorumBeans {
    private QuorumBeans() {}

    static void define(MetricScope scope, MonitoredNode node) {
        var quorum = node.quorum();
        var status = new Cached<>(quorum::status);
        var raft = scope.group("raft-metrics");
        raft.gauge("current-state", () -> QuorumMetrics.stateOf(node.id(), status.get()));
        raft.gauge("current-leader", () -> status.get().leaderId());
        raft.gauge("current-epoch", () -> (int) status.get().leaderEpoch());
        raft.gauge("high-watermark", () -> status.get().highWatermark());
        raft.gauge("log-end-offset", () -> QuorumMetrics.logEndOffset(node.id(), status.get()));
        raft.gauge("number-of-voters", () -> status.get().voters().size());
        raft.gauge("number-of-observers", () -> status.get().observers().size());
        raft.measure(
                "commit-latency-avg",
                scope.average(
                        () -> quorum.commitTimes().nanos() / 1e6,
                        () -> quorum.commitTimes().entries()));
        var entries = scope.rate(quorum::appliedIndex);
        raft.measure("append-records-rate", () -> quorum.isLeader() ? entries.getAsDouble() : 0);
        raft.measure("fetch-records-rate", () -> quorum.isLeader() ? 0 : entries.getAsDouble());
        scope.group("broker-metadata-metrics")
                .gauge("last-applied-record-offset", quorum::appliedIndex);
        scope.gauge(
                "kafka.server:type=MetadataLoader,name=CurrentControllerId",
                () -> status.get().leaderId());
    }
}

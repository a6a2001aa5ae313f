package io.moldau.broker.link.sync;

import io.moldau.broker.link.common.LinkContext;
import io.moldau.broker.link.common.LinkException;
import io.moldau.broker.link.compare.ClusterComparison;
import io.moldau.broker.link.report.Comparisons;
import io.moldau.broker.link.report.CopyDefects;
import io.moldau.broker.link.report.Findings;
import io.moldau.broker.link.source.SourceCluster;
import io.moldau.broker.link.switchover.HandoverClient;
import io.moldau.proto.link.AbortedTransactions;
import io.moldau.proto.link.Check;
import io.moldau.proto.link.Comparison;
import io.moldau.proto.link.Link;
import io.moldau.proto.link.Subject;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/// One attempt of the standby's controller at a switchover. A new controller starts over, unless
/// the cutover is decided: then only the request to hand over remains.
@NullMarked
final class SwitchoverRun {
    /// The writes are stopped only after the copy has reached the primary's ends within this time.
    private static final long CATCH_UP_MS_MAX = 2_000;

    /// A request that fails for this long must not keep the writes stopped until the deadline.
    private static final long FAILURE_MS_MAX = 10_000;

    /// The time for which a rollback waits for the primary's confirmation.
    private static final long CANCEL_MS_MAX = 3_000;

    interface Connector {
        SourceCluster connect(Link current) throws LinkException;
    }

    private sealed interface Phase {}

    private record Checking() implements Phase {}

    private record CatchingUp(Map<TopicPartition, Long> ends, long sinceMs) implements Phase {}

    private record Stopping() implements Phase {}

    /// @param sinceMs this cluster's wall-clock time of the freeze
    private record Frozen(Map<TopicPartition, Long> ends, long sinceMs, AbortedTransactions aborted)
            implements Phase {}

    private record RollingBack(String reason, long sinceMs) implements Phase {}

    private final LinkContext link;
    private final StateSync stateSync;
    private final Connector connector;
    private final CutoverConditions conditions;
    private Phase phase = new Checking();
    private long healthyAtMs;

    SwitchoverRun(LinkContext link, StateSync stateSync, Connector connector, int id) {
        this.link = link;
        this.stateSync = stateSync;
        this.connector = connector;
        this.conditions = new CutoverConditions(link, id, "the checks before the writes stop");
        this.healthyAtMs = link.nowMs();
    }

    String waitingFor() {
        return conditions.waitingFor();
    }

    /// Passes all phases whose conditions hold.
    void step(Link current) {
        var reason = current.getPaused() ? "the link was paused" : conditions.failure(current);
        if (reason != null && !(phase instanceof RollingBack)) {
            phase = new RollingBack(reason, link.nowMs());
        }
        try {
            advance(current);
            healthyAtMs = link.nowMs();
        } catch (LinkException e) {
            if (phase instanceof RollingBack(var cause, long sinceMs)) {
                if (link.nowMs() - sinceMs >= CANCEL_MS_MAX) {
                    endUnconfirmed(cause, e);
                }
            } else if (link.nowMs() - healthyAtMs >= FAILURE_MS_MAX) {
                phase = new RollingBack(String.valueOf(e.getMessage()), link.nowMs());
            } else if (conditions.isInProgress()) {
                conditions.waitFor("a problem to be resolved: " + e.getMessage(), List.of());
            }
        }
    }

    private void advance(Link current) throws LinkException {
        var source = connector.connect(current);
        var primary = new HandoverClient(link, current, source.peer());
        if (current.getCutover().hasDecided() && !(phase instanceof RollingBack)) {
            primary.handOver();
            return;
        }
        if (phase instanceof Checking && conditions.mayCompare()) {
            phase = check(source, primary, current);
        }
        if (phase instanceof CatchingUp catchingUp) {
            phase = catchUp(catchingUp);
        }
        if (phase instanceof Stopping) {
            phase = stopWrites(primary, current);
        }
        if (phase instanceof Frozen frozen && conditions.mayCompare()) {
            tryTakeOver(source, primary, current, frozen);
        }
        if (phase instanceof RollingBack(var reason, _)) {
            primary.cancel();
            if (conditions.isInProgress()) {
                conditions.rollBack(conditions.failedResult(reason));
            }
        }
    }

    private Phase check(SourceCluster source, HandoverClient primary, Link current)
            throws LinkException {
        primary.contact();
        var comparison = synchronize(source, current, false, new ArrayList<>());
        if (comparison == null || !conditions.passes(withoutMovingSubjects(comparison))) {
            return phase;
        }
        try {
            primary.check();
        } catch (LinkException e) {
            if (e.isRetriable()) {
                throw e;
            }
            return new RollingBack(String.valueOf(e.getMessage()), link.nowMs());
        }
        var partitions = conditions.partitionsOf(current);
        return new CatchingUp(
                source.endOffsets(partitions, IsolationLevel.READ_UNCOMMITTED), link.nowMs());
    }

    /// Returns null while a topic cannot be copied.
    private @Nullable Comparison synchronize(
            SourceCluster source, Link current, boolean isFinal, List<String> notices)
            throws LinkException {
        var copied = stateSync.run(source, current, isFinal, notices);
        return conditions.hasAllTopics(current, copied.skippedTopics().keySet())
                ? ClusterComparison.forCutover(
                        link,
                        source,
                        current.getCutover(),
                        conditions.topicsOf(current),
                        copied.groups())
                : null;
    }

    /// Logs and offsets cannot be equal while the primary accepts writes, but they must be
    /// readable.
    private static Comparison withoutMovingSubjects(Comparison comparison) {
        var report = comparison.toBuilder();
        for (var subject : List.of(Subject.END_OFFSETS, Subject.TRANSACTIONS, Subject.OFFSETS)) {
            int index = Comparisons.SUBJECTS.indexOf(subject);
            if (subject != Subject.OFFSETS || report.getChecks(index).getUncheckedCount() == 0) {
                report.setChecks(index, Check.newBuilder().setSubject(subject));
                new Findings(report, subject).skip("the primary still accepts writes");
            }
        }
        return report.build();
    }

    private Phase catchUp(CatchingUp target) {
        if (!conditions.holdsForAll(
                "the standby to catch up",
                target.ends().keySet(),
                each -> conditions.hasReached(each, target.ends().getOrDefault(each, 0L)))) {
            return target;
        }
        return link.nowMs() - target.sinceMs() <= CATCH_UP_MS_MAX ? new Stopping() : new Checking();
    }

    private Phase stopWrites(HandoverClient primary, Link current) throws LinkException {
        var stopped = primary.stopWrites();
        if (!stopped.getWaitingFor().isEmpty()) {
            conditions.waitFor(stopped.getWaitingFor(), List.of());
            return phase;
        }
        long sinceMs = link.clock().wallMs() - stopped.getFrozenMs();
        var logs = primary.readFinalLogs(conditions.partitionsOf(current));
        for (var failure : logs.failures().entrySet()) {
            throw new LinkException(
                    "cannot read the end of %s in the primary: %s"
                            .formatted(failure.getKey(), failure.getValue()));
        }
        var ends = new HashMap<TopicPartition, Long>();
        logs.bounds().forEach((partition, bounds) -> ends.put(partition, bounds.end()));
        // Until then, a new leader could end earlier, or a marker could follow.
        return conditions.holdsForAll(
                        "the primary's replicas to commit its last records",
                        ends.keySet(),
                        each -> Objects.requireNonNull(logs.bounds().get(each)).isSettled())
                ? new Frozen(ends, sinceMs, stopped.getAborted())
                : phase;
    }

    private void tryTakeOver(
            SourceCluster source, HandoverClient primary, Link current, Frozen frozen)
            throws LinkException {
        if (!conditions.isCopied(frozen.ends())) {
            return;
        }
        var notices = new ArrayList<String>();
        var comparison = synchronize(source, current, true, notices);
        if (!frozen.ends().keySet().equals(Set.copyOf(conditions.partitionsOf(current)))) {
            phase = new Stopping(); // The topics have changed shortly before the freeze.
        } else if (comparison != null && conditions.passes(comparison)) {
            primary.copyTransactionalIds();
            notices.addAll(CopyDefects.describe(conditions.topicsOf(current)));
            if (frozen.aborted().getCount() > 0) {
                notices.add(abortNotice(frozen.aborted()));
            }
            conditions.complete(
                    frozen.ends().keySet(),
                    conditions
                            .resultWith(comparison)
                            .addAllNotices(notices)
                            .setStoppedSinceMs(frozen.sinceMs()));
            primary.handOver();
        }
    }

    private static String abortNotice(AbortedTransactions aborted) {
        int unnamed = aborted.getCount() - aborted.getTransactionalIdsCount();
        return "The transactions of these IDs did not end in time and were aborted, as after a timeout: %s%s."
                .formatted(
                        String.join(", ", aborted.getTransactionalIdsList()),
                        unnamed > 0 ? " and %s more".formatted(unnamed) : "");
    }

    private void endUnconfirmed(String reason, LinkException failure) {
        try {
            conditions.rollBack(
                    conditions
                            .failedResult(reason)
                            .setOutcomeUnknown(true)
                            .addNotices(
                                    "The primary has not confirmed that it keeps its role: %s."
                                            .formatted(failure.getMessage())));
        } catch (LinkException _) {
            // The role has changed, or else the next step repeats this.
        }
    }
}

package io.moldau.broker.link.compare;

import io.moldau.broker.link.common.LinkContext;
import io.moldau.broker.link.common.LinkException;
import io.moldau.broker.link.common.Signal;
import io.moldau.broker.link.copy.SourceLogs;
import io.moldau.broker.link.report.Acceptance;
import io.moldau.broker.link.report.Comparisons;
import io.moldau.broker.link.report.Findings;
import io.moldau.broker.link.schema.SchemaComparison;
import io.moldau.broker.link.source.SourceAccess;
import io.moldau.broker.link.source.SourceCluster;
import io.moldau.broker.link.source.SourceGroups;
import io.moldau.broker.link.state.StateComparison;
import io.moldau.metadata.link.Links;
import io.moldau.proto.link.CompareRequest.LocalLog;
import io.moldau.proto.link.Comparison;
import io.moldau.proto.link.Cutover;
import io.moldau.proto.link.LinkedTopic;
import io.moldau.proto.link.Subject;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.Supplier;

/// Compares this cluster with a source in every subject. The checksums of the records are left to
/// `moldau link verify`, because reading all logs takes too long for a cutover.
public final class ClusterComparison {
    private static final long RETRY_BACKOFF_MS = 500;

    private interface Step {
        void run(Findings findings) throws LinkException;
    }

    private interface GroupReader {
        SourceGroups read() throws LinkException;
    }

    private final Scope scope;
    private final Comparison.Builder report;

    private ClusterComparison(Scope scope) {
        this.scope = scope;
        this.report = Comparisons.begin(scope.topics().size(), scope.link().clock().wallMs());
    }

    /// The leaders must have confirmed their progress during the cutover.
    public static Comparison forCutover(
            LinkContext link,
            SourceCluster source,
            Cutover cutover,
            List<LinkedTopic> topics,
            SourceGroups groups) {
        var names = Set.copyOf(cutover.getTopicsList());
        var scope = Scope.of(link, source, topics, name -> names.isEmpty() || names.contains(name));
        var report = new ClusterComparison(scope).run(() -> groups, List.of(), new Baseline());
        new Findings(report, Subject.RECORDS)
                .skip("only 'moldau link verify' compares the checksums");
        return Comparisons.accept(report, Acceptance.of(cutover));
    }

    /// Repeats the comparison for up to `waitMs` while a running link may remove its findings.
    ///
    /// @param topics returns the current state of the topics
    public static Comparison forVerification(
            LinkContext link,
            SourceCluster source,
            Supplier<List<LinkedTopic>> topics,
            Predicate<String> selects,
            List<LocalLog> logs,
            long waitMs) {
        long startMs = link.nowMs();
        var baseline = new Baseline();
        var backoff = new Signal();
        while (true) {
            var selected = topics.get();
            var report =
                    new ClusterComparison(Scope.of(link, source, selected, selects))
                            .run(
                                    () -> SourceGroups.read(link, source, selected, false),
                                    logs,
                                    baseline)
                            .build();
            var current = link.link();
            boolean isRunning =
                    current != null
                            && !current.getPaused()
                            && selected.stream().anyMatch(Links::isActive);
            if (!isRunning
                    || Comparisons.failures(report).isEmpty()
                    || link.nowMs() - startMs >= waitMs) {
                return report;
            }
            backoff.await(RETRY_BACKOFF_MS);
        }
    }

    private void compareThroughAdminClient() {
        var source = scope.source();
        var settings = source.config().settings();
        var topics = new TopicComparison(scope);
        var access = new AccessComparison(scope);
        check(Subject.TOPICS, false, topics::compareTopics);
        check(Subject.SETTINGS, false, topics::compareSettings);
        check(
                Subject.ACLS,
                settings.getSkipAcls(),
                findings -> access.compareAcls(SourceAccess.acls(scope.link(), source), findings));
        check(
                Subject.QUOTAS,
                settings.getSkipQuotas(),
                findings -> access.compareQuotas(SourceAccess.quotas(source), findings));
        check(
                Subject.USERS,
                false,
                findings -> access.compareUsers(SourceAccess.users(source), findings));
    }

    private Comparison.Builder run(GroupReader reader, List<LocalLog> logs, Baseline baseline) {
        var source = scope.source();
        var settings = source.config().settings();
        boolean isPair = scope.hasLink() && scope.link().image().links().pairLink() != null;
        if (isPair) {
            StateComparison.run(scope.link(), source.peer(), scope.selects(), report);
        } else {
            compareThroughAdminClient();
        }
        check(
                Subject.SCHEMAS,
                false,
                findings ->
                        SchemaComparison.run(
                                scope.link(),
                                source,
                                scope.topics().keySet(),
                                scope.movesToSource(),
                                findings));
        var sourceLogs = SourceLogs.read(source.config(), scope.partitions());
        new LogComparison(scope, logs, baseline, report).compare(sourceLogs);
        check(
                Subject.OFFSETS,
                settings.getSkipOffsets(),
                findings -> {
                    var there = reader.read();
                    there.gaps().forEach(gap -> findings.unchecked(gap.cause(), gap.reason()));
                    var groups = new GroupComparison(scope, sourceLogs, baseline);
                    groups.comparePositions(there.committed(), there.shareStarts(), findings);
                    check(
                            Subject.SETTINGS,
                            false,
                            shared ->
                                    groups.compareShareSettings(
                                            isPair ? Set.of() : there.shareGroups(), shared));
                });
        return report;
    }

    private void check(Subject subject, boolean isSkipped, Step step) {
        var findings = new Findings(report, subject);
        if (isSkipped) {
            findings.skip("the link was created with --skip " + Acceptance.subjectName(subject));
            return;
        }
        try {
            step.run(findings);
        } catch (LinkException e) {
            findings.unchecked("all", e.getMessage());
        }
    }
}

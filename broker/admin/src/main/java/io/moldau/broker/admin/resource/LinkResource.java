package io.moldau.broker.admin.resource;

import io.moldau.broker.admin.json.JsonType;
import io.moldau.broker.admin.model.ClusterModel.CheckResult;
import io.moldau.broker.admin.model.ClusterModel.ClusterRole;
import io.moldau.broker.admin.model.ClusterModel.LinkCheck;
import io.moldau.broker.admin.model.ClusterModel.LinkComparison;
import io.moldau.broker.admin.model.ClusterModel.LinkState;
import io.moldau.broker.admin.model.ClusterModel.LinkSummary;
import io.moldau.broker.admin.model.ClusterModel.LinkTopic;
import io.moldau.broker.admin.model.ClusterModel.LinkTopicsRequest;
import io.moldau.broker.admin.model.Page;
import io.moldau.broker.admin.model.PairSummary;
import io.moldau.broker.admin.route.ApiRoutes;
import io.moldau.broker.link.report.Acceptance;
import io.moldau.broker.link.report.Comparisons;
import io.moldau.broker.link.report.LinkProgress;
import io.moldau.broker.link.report.PairStatus;
import io.moldau.broker.link.report.Verdict;
import io.moldau.env.Clock;
import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.link.Links;
import io.moldau.metadata.link.WriteRefusal;
import io.moldau.proto.link.Comparison;
import io.moldau.proto.link.Link;
import io.moldau.proto.link.LinkedTopic;
import java.util.Comparator;
import java.util.List;

/// The cluster links and their topics.
final class LinkResource {
    private LinkResource() {}

    static void register(ApiHandlers handlers, Clock clock) {
        handlers.on(ApiRoutes.CLUSTER_ROLE, (call, _) -> roleOf(call.image()));
        handlers.on(
                ApiRoutes.LINKS,
                (call, query) ->
                        Pages.of(
                                LinkSummary.class,
                                links(call.image(), clock.wallMs()),
                                query,
                                Comparator.comparing(LinkSummary::name)));
        handlers.on(
                ApiRoutes.LINK_TOPICS,
                (call, request) -> topics(call.image(), request, clock.wallMs()));
    }

    private static ClusterRole roleOf(ClusterImage image) {
        var link = image.links().pairLink();
        if (link == null) {
            return new ClusterRole(null, null, null);
        }
        return new ClusterRole(
                link.getName(),
                JsonType.nameOf(link.getPair().getOwn().getRole()),
                image.links().acceptsWrites() ? null : WriteRefusal.of(link).message());
    }

    static List<LinkSummary> links(ClusterImage image, long nowMs) {
        return image.links().links().values().stream()
                .map(link -> summary(LinkProgress.of(link, image, nowMs)))
                .toList();
    }

    private static Page<LinkTopic> topics(
            ClusterImage image, LinkTopicsRequest request, long nowMs) {
        var topics =
                image.links().links().values().stream()
                        .filter(link ->
                                request.link() == null || request.link().equals(link.getName()))
                        .map(link -> LinkProgress.of(link, image, nowMs))
                        .flatMap(all ->
                                all.topics().stream().map(topic -> describe(topic, all.of(topic))))
                        .toList();
        return Pages.of(
                LinkTopic.class, topics, request.page(), Comparator.comparing(LinkTopic::topic));
    }

    private static LinkTopic describe(LinkedTopic topic, LinkProgress progress) {
        return new LinkTopic(
                topic.getLink(),
                topic.getName(),
                JsonType.nameOf(topic.getState()),
                progress.condition(),
                topic.getProgressCount(),
                progress.lagRecords(),
                progress.lagSeconds(),
                topic.getLostRecords(),
                progress.firstTopicProblem().orElse(null),
                progress.lastLagRecords(),
                progress.lagAgeSeconds());
    }

    private static LinkSummary summary(LinkProgress progress) {
        var link = progress.link();
        var problem = link.getReport().getProblem();
        return new LinkSummary(
                link.getName(),
                link.getSettings().getBootstrapServers(),
                progress.hasLag() ? stateOf(link, progress.topics()) : LinkState.NOT_STANDBY,
                progress.condition(),
                progress.topics().size(),
                progress.failedTopics(),
                progress.lagRecords(),
                problem.isEmpty()
                        ? progress.firstTopicProblem()
                                .or(() ->
                                        link.getReport().getStateProblemsList().stream()
                                                .findFirst())
                                .orElse(null)
                        : problem,
                link.hasComparison() ? reportOf(link.getComparison()) : null,
                progress.lagSeconds(),
                progress.notices(),
                progress.lastLagRecords(),
                progress.lagAgeSeconds(),
                link.hasPair() ? pairOf(new PairStatus(progress)) : null);
    }

    private static PairSummary pairOf(PairStatus status) {
        return PairSummary.of(status, status.ownAddress());
    }

    private static LinkComparison reportOf(Comparison comparison) {
        var checks =
                comparison.getChecksList().stream()
                        .map(check ->
                                new LinkCheck(
                                        Acceptance.subjectName(check.getSubject()),
                                        resultOf(Verdict.of(check)),
                                        check.getAccepted(),
                                        check.getCompared(),
                                        Comparisons.findingsOf(check)))
                        .toList();
        return new LinkComparison(comparison.getTimeMs(), comparison.getTopics(), checks);
    }

    private static CheckResult resultOf(Verdict verdict) {
        return switch (verdict) {
            case EQUAL -> CheckResult.EQUAL;
            case DIFFERENT -> CheckResult.DIFFERENT;
            case UNCHECKED -> CheckResult.UNCHECKED;
            case SKIPPED -> CheckResult.SKIPPED;
        };
    }

    private static LinkState stateOf(Link link, List<LinkedTopic> topics) {
        if (link.hasCutover()) {
            return LinkState.CUTTING_OVER;
        }
        if (link.getPaused()) {
            return LinkState.PAUSED;
        }
        if (topics.stream().anyMatch(Links::isCopy) || (topics.isEmpty() && !link.getPromoted())) {
            return LinkState.COPYING;
        }
        return topics.stream().anyMatch(Links::isReversed)
                ? LinkState.REVERSING
                : LinkState.PROMOTED;
    }
}

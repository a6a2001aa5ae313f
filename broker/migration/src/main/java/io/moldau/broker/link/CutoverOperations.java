package io.moldau.broker.link;

import static io.moldau.broker.text.NameLists.summary;

import com.google.re2j.Pattern;
import com.google.re2j.PatternSyntaxException;
import io.moldau.broker.link.client.SourceConfig;
import io.moldau.broker.link.common.LinkContext;
import io.moldau.broker.link.common.LinkException;
import io.moldau.broker.link.common.LocalGroups;
import io.moldau.broker.link.report.Comparisons;
import io.moldau.broker.link.report.CopyDefects;
import io.moldau.broker.link.source.TopicConfigs;
import io.moldau.broker.link.sync.FenceCheck;
import io.moldau.broker.text.ClientRegex;
import io.moldau.metadata.link.Links;
import io.moldau.proto.link.Cutover;
import io.moldau.proto.link.LinkChange;
import io.moldau.proto.link.LinkResponse;
import io.moldau.proto.link.LinkedTopic;
import io.moldau.proto.link.LinkedTopic.State;
import io.moldau.proto.link.Progress;
import io.moldau.proto.link.PromoteRequest;
import io.moldau.proto.link.ReverseRequest;
import io.moldau.proto.link.Subject;
import io.moldau.proto.link.TopicNames;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/// The requests that promote and reverse the topics of a link. They only begin a cutover, which the
/// controller then completes or rolls back even if the client is gone.
record CutoverOperations(LinkContext link) {
    private static final long TIMEOUT_MS_MAX = 24 * 60 * 60 * 1000;

    static Pattern compile(String regex) throws LinkException {
        try {
            return ClientRegex.compile(regex);
        } catch (PatternSyntaxException e) {
            throw new LinkException(
                    "--topics is not a valid regular expression: %s."
                            .formatted(e.getDescription()));
        }
    }

    LinkResponse.Builder promote(PromoteRequest request) throws LinkException {
        var current = link.requireLink();
        if (current.hasPair()) {
            return new PromotionOperations(link).promote(current, request);
        }
        boolean isAll = request.getTopics().isEmpty();
        var topics = select(request.getTopics(), Links::isCopy);
        if (topics.isEmpty() && (!isAll || current.getPromoted())) {
            throw new LinkException(
                    isAll
                            ? "All topics of the link are promoted already."
                            : "No topic of the link that is still a copy matches --topics.");
        }
        var names = isAll ? List.<String>of() : namesOf(topics);
        if (request.getForce()) {
            new LocalGroups(link, topics).renewCopies();
            link.apply(
                    LinkChange.newBuilder()
                            .setForcePromotion(TopicNames.newBuilder().addAllTopics(names)));
            var comparison =
                    Comparisons.unchecked(
                            topics.size(),
                            link.clock().wallMs(),
                            "--force does not contact the source");
            link.submit(LinkChange.newBuilder().setSaveComparison(comparison)).join();
            return responseFor(topics)
                    .setComparison(comparison)
                    .addAllNotices(current.getReport().getNoticesList())
                    .addAllNotices(possibleLosses(topics));
        }
        return begin(
                topics,
                Cutover.newBuilder()
                        .addAllTopics(names)
                        .setFenceSource(!request.getLeaveSourceOpen())
                        .addAllAccepted(known(request.getAcceptedList()))
                        .addAllAcceptedNames(request.getAcceptedNamesList())
                        .setIdleMs(request.getIdleMs()),
                request.getTimeoutMs());
    }

    private static List<String> possibleLosses(List<LinkedTopic> topics) {
        var behind = new ArrayList<String>();
        var unknown = new ArrayList<String>();
        long records = 0;
        for (var topic : topics) {
            long lag = topic.getProgressList().stream().mapToLong(Links::lagOf).sum();
            records += lag;
            if (lag > 0) {
                behind.add("%s (%s)".formatted(topic.getName(), lag));
            }
            if (topic.getProgressCount() == 0
                    || !topic.getFailure().isEmpty()
                    || !topic.getProgressList().stream().allMatch(Progress::getKnown)) {
                unknown.add(topic.getName());
            }
        }
        var notices = new ArrayList<>(CopyDefects.describe(topics));
        if (records > 0) {
            notices.add(
                    "At the last report, %s records were not copied: %s."
                            .formatted(records, summary(behind)));
        }
        if (!unknown.isEmpty()) {
            notices.add("It is unknown how much is missing in %s.".formatted(summary(unknown)));
        }
        notices.add(
                "The source is not fenced. Keep producers away from it, because what they write there is never copied.");
        notices.add("Records that the source took after the link's last fetch are missing.");
        notices.add(
                "Committed offsets may be some seconds old, so consumers may receive records again.");
        notices.add(
                "Transactions without a copied marker are aborted. One that the source committed may be complete in only some of its partitions.");
        return notices;
    }

    LinkResponse.Builder reverse(ReverseRequest request) throws LinkException {
        link.requireLink();
        if (request.getFinish()) {
            var topics = select(request.getTopics(), Links::isReversed);
            if (topics.isEmpty()) {
                throw new LinkException(
                        "No such topic is being written back: run 'moldau link reverse %s' first."
                                .formatted(link.name()));
            }
            return begin(
                    topics,
                    Cutover.newBuilder()
                            .setToSource(true)
                            .addAllAccepted(known(request.getAcceptedList()))
                            .addAllAcceptedNames(request.getAcceptedNamesList())
                            .addAllTopics(
                                    request.getTopics().isEmpty() ? List.of() : namesOf(topics)),
                    request.getTimeoutMs());
        }
        var topics = select(request.getTopics(), topic -> topic.getState() == State.PROMOTED);
        if (topics.isEmpty()) {
            throw new LinkException(
                    "The link has no such topic that is promoted and not reversed; see 'moldau link status %s'."
                            .formatted(link.name()));
        }
        link.apply(
                LinkChange.newBuilder()
                        .setReverse(TopicNames.newBuilder().addAllTopics(namesOf(topics))));
        var response = responseFor(topics);
        if (topics.stream().anyMatch(LinkedTopic::getFenced)) {
            response.addNotices(
                    "The ACLs that deny writes in the source are removed, because they deny the link's too.");
        }
        var limited = namesOf(topics).stream().filter(this::rejectsOldRecords).toList();
        if (!limited.isEmpty()) {
            response.addNotices(
                    "These topics limit the age of records, so the source may reject those that are written back late; raise %s there: %s."
                            .formatted(TopicConfigs.TIMESTAMP_BEFORE, summary(limited)));
        }
        response.addNotices(
                "In the source, the link needs Write on the topics, Read on the groups and ClusterAction on the cluster; 'moldau link status' shows whether it writes.");
        return response.addNotices(
                "No other client may write to these topics in the source; its first record ends the way back.");
    }

    /// The local setting is a copy of the source's.
    private boolean rejectsOldRecords(String topic) {
        var overrides = link.image().configs(TopicConfigs.resourceOf(topic));
        return !link.settings()
                .get()
                .topicValue(TopicConfigs.TIMESTAMP_BEFORE, overrides)
                .equals(TopicConfigs.UNLIMITED);
    }

    LinkResponse.Builder begin(List<LinkedTopic> topics, Cutover.Builder cutover, long timeoutMs)
            throws LinkException {
        var current = link.requireLink();
        var failed = topics.stream().filter(topic -> !Links.isActive(topic)).toList();
        if (!failed.isEmpty()) {
            throw new LinkException(
                    "These topics have failed: %s. See 'moldau link status %s'%s."
                            .formatted(
                                    summary(namesOf(failed)),
                                    link.name(),
                                    current.hasPair() ? "" : ", or exclude them with --topics"));
        }
        // The quorum rejects the cutover of a paused link, and a second one, with a better reason.
        if (cutover.getFenceSource() && !current.getPaused() && !current.hasCutover()) {
            FenceCheck.run(new SourceConfig(link.name(), current.getSettings()), namesOf(topics));
        }
        cutover.setDeadlineMs(link.clock().wallMs() + Math.clamp(timeoutMs, 0, TIMEOUT_MS_MAX));
        link.apply(LinkChange.newBuilder().setBeginCutover(cutover));
        // A switchover may have ended already, and the change of roles has taken the next ID.
        var after = link.requireLink();
        boolean hasEnded = after.hasPair() && !after.hasCutover();
        return responseFor(topics)
                .setCutoverId(
                        hasEnded
                                ? Math.max(
                                        current.getCutoverId() + 1,
                                        after.getResult().getCutoverId())
                                : after.getCutoverId());
    }

    /// @param regex empty for all topics
    private List<LinkedTopic> select(String regex, Predicate<LinkedTopic> hasState)
            throws LinkException {
        var pattern = compile(regex.isEmpty() ? ".*" : regex);
        return link.topics().stream()
                .filter(hasState)
                .filter(topic -> pattern.matches(topic.getName()))
                .toList();
    }

    static List<Subject> known(List<Subject> subjects) {
        return Comparisons.SUBJECTS.stream().filter(subjects::contains).toList();
    }

    private static List<String> namesOf(List<LinkedTopic> topics) {
        return topics.stream().map(LinkedTopic::getName).toList();
    }

    private static LinkResponse.Builder responseFor(List<LinkedTopic> topics) {
        var response = LinkResponse.newBuilder();
        topics.forEach(topic -> response.putSelected(topic.getName(), topic.getProgressCount()));
        return response;
    }
}

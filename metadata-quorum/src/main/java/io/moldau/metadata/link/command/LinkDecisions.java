package io.moldau.metadata.link.command;

import static io.moldau.metadata.link.command.LinkEdits.invalid;
import static io.moldau.metadata.link.command.LinkEdits.put;

import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.FeatureLevel;
import io.moldau.metadata.MetadataCommand.ChangeLink;
import io.moldau.metadata.decision.Decision;
import io.moldau.metadata.decision.FeatureDecisions;
import io.moldau.metadata.link.Links;
import io.moldau.metadata.link.Pairs;
import io.moldau.proto.link.AlterLink;
import io.moldau.proto.link.Cutover;
import io.moldau.proto.link.CutoverResult;
import io.moldau.proto.link.EndCutover;
import io.moldau.proto.link.Link;
import io.moldau.proto.link.LinkChange;
import io.moldau.proto.link.LinkedTopic.State;
import io.moldau.proto.link.PairRole;
import io.moldau.proto.link.TrackCopies;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.TreeSet;

/// Applies the commands that change a cluster link as a whole, and dispatches those for its topics.
public final class LinkDecisions {
    private LinkDecisions() {}

    public static Decision decide(ChangeLink command, ClusterImage image) {
        var unsupported = FeatureDecisions.checkSupported(command, image);
        if (unsupported != null) {
            return new Decision(image, unsupported);
        }
        var change = command.change();
        if (change.hasCreate()) {
            return change.getCreate().hasPair()
                    ? new PairCreation(change.getLink(), change.getCreate(), image).decide()
                    : LinkCreation.create(change.getLink(), change.getCreate(), image);
        }
        if (change.hasReportRewinds()) {
            return new RewindDecisions(image).report(change.getReportRewinds());
        }
        var link = image.links().link(change.getLink());
        return link == null
                ? invalid(image, "There is no link %s.".formatted(change.getLink()))
                : change(link, change, image);
    }

    private static Decision change(Link link, LinkChange change, ClusterImage image) {
        if (link.hasPair() && (change.hasForcePromotion() || change.hasReverse())) {
            return invalid(
                    image,
                    "The clusters of a pair change their roles only for all topics: use 'moldau link switchover', or 'moldau link promote --force' without --topics.");
        }
        return switch (change.getKindCase()) {
            case ALTER -> alter(link, change.getAlter(), image);
            case DELETE -> delete(link, image);
            case REPORT -> put(link.toBuilder().setReport(change.getReport()), image);
            case TRACK_COPIES -> trackCopies(link, change.getTrackCopies(), image);
            case BEGIN_CUTOVER -> beginCutover(link, change.getBeginCutover(), image);
            case END_CUTOVER -> endCutover(link, change.getEndCutover(), image);
            case FORCE_PROMOTION ->
                    forcePromotion(link, change.getForcePromotion().getTopicsList(), image);
            case REVERSE -> reverse(link, change.getReverse().getTopicsList(), image);
            case SET_FENCED -> LinkedTopicDecisions.setFenced(link, change.getSetFenced(), image);
            case CREATE_TOPIC -> LinkedTopicDecisions.create(link, change.getCreateTopic(), image);
            case FAIL_TOPIC -> LinkedTopicDecisions.fail(change.getFailTopic(), image);
            case RAISE_LEADER_EPOCH ->
                    LinkedTopicDecisions.raiseEpoch(change.getRaiseLeaderEpoch(), image);
            case REPORT_PROGRESS ->
                    LinkedTopicDecisions.report(link, change.getReportProgress(), image);
            case SAVE_COMPARISON ->
                    put(link.toBuilder().setComparison(change.getSaveComparison()), image);
            case REPORT_UNWRITTEN ->
                    LinkedTopicDecisions.reportUnwritten(change.getReportUnwritten(), image);
            case BEGIN_WRITE ->
                    put(PendingWriteDecisions.begin(link, change.getBeginWrite()), image);
            case END_WRITE -> put(PendingWriteDecisions.end(link, change.getEndWrite()), image);
            case FENCES_CHECKED_MS ->
                    put(
                            PendingWriteDecisions.onFencesChecked(
                                    link, change.getFencesCheckedMs()),
                            image);
            case STORE_CUT -> CutDecisions.store(link, change.getStoreCut(), image);
            case CUT_PROBLEM -> put(link.toBuilder().setCutProblem(change.getCutProblem()), image);
            case REPORT_PROMOTION ->
                    PromotionDecisions.report(link, change.getReportPromotion(), image);
            case REQUEST_CUT -> CutDecisions.request(link, image);
            case PAIR -> new PairDecisions(link, change.getPair(), image).decide();
            case CREATE, REPORT_REWINDS, KIND_NOT_SET ->
                    invalid(image, "The link command is not supported.");
        };
    }

    private static Decision alter(Link link, AlterLink command, ClusterImage image) {
        if (command.getPaused() && link.hasPair() && !Pairs.is(link, PairRole.STANDBY)) {
            return invalid(image, "Only a standby copies, so only there can a pair be paused.");
        }
        var altered = link.toBuilder().setPaused(command.getPaused());
        var settings = altered.getSettingsBuilder();
        var connection = command.getConnection();
        if (command.hasThrottleBytes()) {
            settings.setThrottleBytes(command.getThrottleBytes());
        }
        if (!connection.getBootstrapServers().isEmpty()) {
            settings.setBootstrapServers(connection.getBootstrapServers());
        }
        if (command.getReplaceClientConfig()) {
            settings.clearClientConfig().putAllClientConfig(connection.getClientConfigMap());
        }
        if (command.getPaused()) {
            // The controller ends a switchover, because the primary must confirm that.
            return put(
                    link.hasPair() ? altered : cancelCutover(altered, "the link was paused"),
                    image);
        }
        var links = image.links().with(altered.build());
        for (var topic : links.topicsOf(link.getName())) {
            if (!topic.getFailure().isEmpty()) {
                var state = Links.isCopy(topic) ? State.COPYING : State.REVERSING;
                links = links.with(topic.toBuilder().setState(state).clearFailure().build());
            }
        }
        return put(links, image);
    }

    private static Link.Builder cancelCutover(Link.Builder link, String reason) {
        return link.hasCutover()
                ? link.clearCutover()
                        .setResult(
                                CutoverResult.newBuilder()
                                        .setCutoverId(link.getCutoverId())
                                        .setError(reason))
                : link;
    }

    private static Decision delete(Link link, ClusterImage image) {
        if (link.hasCutover()) {
            return cutoverInProgress(link, image);
        }
        if (link.hasPair() && (!Pairs.is(link, PairRole.PRIMARY) || link.getPair().hasHandover())) {
            return invalid(
                    image,
                    "Without the link, this cluster would accept writes although it is not the primary, or is handing that role over. 'moldau link status %s' shows the next step."
                            .formatted(link.getName()));
        }
        return image.links().topicsOf(link.getName()).stream().anyMatch(Links::isCopy)
                ? invalid(
                        image,
                        "The link %s has topics that are not promoted: promote them, or delete them with --delete-topics."
                                .formatted(link.getName()))
                : put(image.links().withoutLink(link.getName()), image);
    }

    private static Decision trackCopies(Link link, TrackCopies command, ClusterImage image) {
        var copies = new TreeSet<>(link.getCopiesList());
        copies.addAll(command.getAddedList());
        command.getRemovedList().forEach(copies::remove);
        return put(link.toBuilder().clearCopies().addAllCopies(copies), image);
    }

    private static Decision beginCutover(Link link, Cutover cutover, ClusterImage image) {
        if (link.hasCutover()) {
            return cutoverInProgress(link, image);
        }
        if (link.getPaused()) {
            return invalid(
                    image,
                    "The link is paused: run 'moldau link resume %s' first."
                            .formatted(link.getName()));
        }
        if (!Pairs.mayCopy(link)) {
            return invalid(
                    image,
                    "The cluster does not copy from a primary; see 'moldau link status %s'."
                            .formatted(link.getName()));
        }
        for (int id : Links.writersAwaitedBy(cutover, link)) {
            var node = image.node(id);
            if (node != null && node.fenced()) {
                return invalid(
                        image,
                        "Node %s has failed during a write to the source, and could complete it after the cutover. Start that node, or remove it from the cluster. If its process has ended, you can instead %s."
                                .formatted(
                                        id,
                                        cutover.getToSource()
                                                ? "add --accept offsets"
                                                : "add --leave-source-open"));
            }
        }
        var sorted =
                cutover.toBuilder()
                        .clearTopics()
                        .addAllTopics(new TreeSet<>(cutover.getTopicsList()));
        var begun = link.toBuilder().setCutover(sorted).setCutoverId(link.getCutoverId() + 1);
        begun.getReportBuilder().clearWaitingFor();
        return put(begun, image);
    }

    private static Decision cutoverInProgress(Link link, ClusterImage image) {
        return invalid(
                image,
                "A cutover of the link is in progress: wait for it, or cancel it with 'moldau link pause %s'."
                        .formatted(link.getName()));
    }

    /// Switches all topics of the cutover in one step, provided that they are the ones that the
    /// controller has checked.
    private static Decision endCutover(Link link, EndCutover command, ClusterImage image) {
        if (!link.hasCutover() || link.getCutoverId() != command.getResult().getCutoverId()) {
            return invalid(image, "The cutover has already ended.");
        }
        var ended = link.toBuilder().clearCutover().setResult(command.getResult());
        if (command.getResult().hasComparison()) {
            ended.setComparison(command.getResult().getComparison());
        }
        if (!command.getResult().getError().isEmpty()) {
            return put(ended, image);
        }
        var topics =
                image.links().topicsOf(link.getName()).stream()
                        .filter(topic -> Links.isInCutover(link, topic))
                        .toList();
        var partitionCounts = new HashMap<String, Integer>();
        for (var topic : topics) {
            partitionCounts.put(
                    topic.getName(),
                    LinkedTopicDecisions.localOf(topic, image).partitions().size());
        }
        if (!topics.stream().allMatch(Links::isActive)
                || !partitionCounts.equals(command.getPartitionCountsMap())) {
            return invalid(image, "The topics changed during the cutover.");
        }
        if (image.supports(FeatureLevel.CHECKED_CUTOVERS)) {
            for (var topic : topics) {
                for (int i = 0; i < partitionCounts.get(topic.getName()); i++) {
                    // A report may have been applied since the link's controller has checked.
                    var progress = Links.progressOf(topic, i);
                    if (progress.getCutoverId() != link.getCutoverId()
                            || Links.lagOf(progress) > 0) {
                        return invalid(
                                image,
                                "The copy of %s-%s is not complete.".formatted(topic.getName(), i));
                    }
                }
            }
        }
        if (link.hasPair()) {
            var decided = link.toBuilder();
            decided.getCutoverBuilder().setDecided(command.getResult());
            return put(decided, image);
        }
        if (!link.getCutover().getToSource()) {
            return LinkedTopicDecisions.promoteAll(
                    ended, topics, link.getCutover().getTopicsCount() == 0, image);
        }
        var links = image.links().with(ended.build());
        for (var topic : topics) {
            links = links.with(topic.toBuilder().setState(State.RETURNED).build());
        }
        return put(links, image);
    }

    private static Decision forcePromotion(Link link, List<String> names, ClusterImage image) {
        var selected = new HashSet<>(names);
        var topics =
                image.links().topicsOf(link.getName()).stream()
                        .filter(Links::isCopy)
                        .filter(topic -> names.isEmpty() || selected.contains(topic.getName()))
                        .toList();
        var forced = cancelCutover(link.toBuilder(), "a forced promotion replaced it");
        if (image.supports(FeatureLevel.ROLE_EPOCHS)) {
            // This rejects what the link's controller has read in the source and not yet copied.
            forced.setCutoverId(link.getCutoverId() + 1);
        }
        return LinkedTopicDecisions.promoteAll(forced, topics, names.isEmpty(), image);
    }

    private static Decision reverse(Link link, List<String> names, ClusterImage image) {
        if (link.hasCutover()) {
            return cutoverInProgress(link, image);
        }
        var links = image.links().with(link.toBuilder().setPaused(false).build());
        for (var name : names) {
            var topic = links.topic(name);
            if (topic == null
                    || !topic.getLink().equals(link.getName())
                    || topic.getState() != State.PROMOTED) {
                return invalid(image, "The topic %s is not promoted.".formatted(name));
            }
            var reversed = topic.toBuilder().setState(State.REVERSING);
            reversed.getProgressBuilderList()
                    .forEach(progress -> progress.setKnown(false).clearProblem());
            links = links.with(reversed.build());
        }
        return put(links, image);
    }
}

package io.moldau.broker.link.sync;

import io.moldau.broker.link.common.LinkContext;
import io.moldau.broker.link.common.LinkException;
import io.moldau.broker.link.cut.CutCopier;
import io.moldau.broker.link.schema.SchemaSync;
import io.moldau.broker.link.source.SourceCluster;
import io.moldau.broker.link.source.SourceGroups;
import io.moldau.broker.link.state.CopyTimes;
import io.moldau.broker.link.state.PairStateCopy;
import io.moldau.proto.link.Link;
import io.moldau.proto.link.LinkedTopic;
import io.moldau.proto.link.LinkedTopic.State;
import java.util.List;
import java.util.SortedMap;
import org.jspecify.annotations.NullMarked;

/// Copies everything but the records once. The periodic synchronization and a switchover both use
/// it, so neither can omit a kind of state.
@NullMarked
final class StateSync {
    private final LinkContext link;
    private final TopicSync topicSync;
    private final PairStateCopy pairState;
    private List<String> problems = List.of();

    StateSync(LinkContext link, TopicSync topicSync) {
        this.link = link;
        this.topicSync = topicSync;
        this.pairState = new PairStateCopy(link);
    }

    /// @param skippedTopics the topics that are not up to date, with the reasons
    /// @param groups the source's positions that were copied
    record Result(SortedMap<String, String> skippedTopics, SourceGroups groups) {}

    /// @param isFinal true if the source has stopped its writes, and all records are copied
    /// @param notices receives what was left out, also if a later step fails
    Result run(SourceCluster source, Link current, boolean isFinal, List<String> notices)
            throws LinkException {
        var skipped = copyTopicsAndAccess(source, current, notices);
        var copies = topicsIn(State.COPYING);
        if (current.hasPair()) {
            notices.addAll(SchemaSync.run(link, source.peer()));
            CopyTimes.record(link, List.of("schemas"));
            // Between switchovers, the controller copies the cuts on a schedule of their own.
            var waitingFor = isFinal ? new CutCopier(link).copyNow(source) : "";
            if (!waitingFor.isEmpty()) {
                throw LinkException.retriable("the copy of the offsets needs " + waitingFor);
            }
            return new Result(
                    skipped,
                    SourceGroups.read(link, source, isFinal ? copies : List.of(), isFinal));
        }
        var groups = SourceGroups.read(link, source, copies, isFinal);
        notices.addAll(new OffsetSync(link, source, copies, isFinal).copyFromSource(groups));
        notices.addAll(
                new OffsetSync(link, source, topicsIn(State.REVERSING), false).copyToSource());
        return new Result(skipped, groups);
    }

    /// Returns the topics that are not up to date, with the reasons.
    private SortedMap<String, String> copyTopicsAndAccess(
            SourceCluster source, Link current, List<String> notices) throws LinkException {
        if (current.hasPair()) {
            var result = pairState.run(source.peer());
            notices.addAll(result.notices());
            problems = result.problems();
            return result.skippedTopics();
        }
        var topics = topicSync.run(source, current);
        notices.addAll(topics.notices());
        var access = AccessSync.run(link, source);
        notices.addAll(access.notices());
        problems = access.problems();
        return topics.skipped();
    }

    /// Returns the topics, settings and access that did not follow the source in the latest run.
    List<String> problems() {
        return problems;
    }

    private List<LinkedTopic> topicsIn(State state) {
        return link.topics().stream().filter(topic -> topic.getState() == state).toList();
    }
}

package io.moldau.broker.link.sync;

import static io.moldau.broker.text.NameLists.summary;

import io.moldau.broker.link.client.SourceConfig;
import io.moldau.broker.link.common.LinkContext;
import io.moldau.broker.link.common.LinkException;
import io.moldau.broker.link.common.Signal;
import io.moldau.broker.link.cut.CutWait;
import io.moldau.broker.link.schema.SchemaSync;
import io.moldau.broker.link.source.SourceCluster;
import io.moldau.broker.link.source.SourceGroups;
import io.moldau.metadata.link.Links;
import io.moldau.metadata.link.Pairs;
import io.moldau.proto.link.LinkedTopic;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.NullMarked;

/// Waits until a link has copied the records and the positions of groups that its source has now.
/// The link's reports cannot show that: they are seconds old, and cover only records. Blocks.
@NullMarked
public final class CatchUp {
    /// Leaves time for the requests to the source within the timeout of the command's request.
    private static final long WAIT_MS_MAX = 35_000;

    private static final long RECORDS_BACKOFF_MS = 50;
    private static final long GROUPS_BACKOFF_MS = 500;

    private final LinkContext link;
    private final long startMs;
    private final Signal backoff = new Signal();

    private CatchUp(LinkContext link) {
        this.link = link;
        this.startMs = link.nowMs();
    }

    /// Returns what is still missing after some time, or an empty string. It changes nothing but
    /// the schemas of a standby, which any node may copy.
    public static String await(LinkContext link) throws LinkException {
        var config = new SourceConfig(link.name(), link.requireLink().getSettings());
        var catchUp = new CatchUp(link);
        if (catchUp.copies().isEmpty()) {
            return "";
        }
        try {
            // Unlike the admin client, this fails at once if the source is unreachable.
            var _ = SourceCheck.clusterIdOf(config);
            try (var source = new SourceCluster(config)) {
                var records = catchUp.awaitRecords(source);
                if (!records.isEmpty()) {
                    return records;
                }
                var current = link.requireLink();
                if (current.hasPair() && Pairs.mayCopy(current) && !current.getPaused()) {
                    var _ = SchemaSync.run(link, source.peer());
                }
                return current.hasPair()
                        ? CutWait.await(link, WAIT_MS_MAX - (link.nowMs() - catchUp.startMs))
                        : catchUp.awaitGroups(source);
            }
        } catch (LinkException e) {
            return "a problem to be resolved: " + e.getMessage();
        }
    }

    private List<LinkedTopic> copies() {
        return link.topics().stream().filter(CatchUp::isCopying).toList();
    }

    private static boolean isCopying(LinkedTopic topic) {
        return topic.getState() == LinkedTopic.State.COPYING;
    }

    private boolean mayWait() {
        var current = link.link();
        return current != null && !current.getPaused() && link.nowMs() - startMs < WAIT_MS_MAX;
    }

    private String awaitRecords(SourceCluster source) throws LinkException {
        var ends = source.endOffsets(link.partitionsOf(copies()), IsolationLevel.READ_UNCOMMITTED);
        while (true) {
            ends.entrySet().removeIf(end -> !isBehind(end.getKey(), end.getValue()));
            if (ends.isEmpty()) {
                return "";
            }
            if (!mayWait()) {
                return "the records of "
                        + summary(ends.keySet().stream().map(Object::toString).sorted().toList());
            }
            backoff.await(RECORDS_BACKOFF_MS);
        }
    }

    private boolean isBehind(TopicPartition partition, long end) {
        var topic = link.image().links().topic(partition.topic());
        if (topic == null || !isCopying(topic)) {
            return false;
        }
        var progress = Links.progressOf(topic, partition.partition());
        return !progress.getKnown()
                || Math.max(progress.getCopiedOffset(), progress.getStartOffset()) < end;
    }

    /// Must follow [#awaitRecords], because a position is limited to the copied records.
    private String awaitGroups(SourceCluster source) throws LinkException {
        var awaited = uncopiedOffsets(source);
        while (!awaited.isEmpty() && mayWait()) {
            backoff.await(GROUPS_BACKOFF_MS);
            var current = uncopiedOffsets(source);
            awaited.values()
                    .removeIf(first -> {
                        var latest = current.get(first.key());
                        return latest == null || latest.hasReached(first);
                    });
        }
        var groups = new TreeSet<String>();
        awaited.keySet().forEach(key -> groups.add(key.group()));
        return groups.isEmpty() ? "" : "the offsets of the groups " + summary(groups);
    }

    private Map<UncopiedOffset.Key, UncopiedOffset> uncopiedOffsets(SourceCluster source)
            throws LinkException {
        var topics = copies();
        var offsets = new HashMap<UncopiedOffset.Key, UncopiedOffset>();
        new OffsetSync(link, source, topics, false)
                .uncopied(SourceGroups.read(link, source, topics, false))
                .forEach(offset -> offsets.put(offset.key(), offset));
        return offsets;
    }
}

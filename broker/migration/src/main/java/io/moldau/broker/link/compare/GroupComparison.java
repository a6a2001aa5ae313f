package io.moldau.broker.link.compare;

import static io.moldau.broker.text.NameLists.summary;

import io.moldau.broker.link.common.LinkException;
import io.moldau.broker.link.common.LocalGroups;
import io.moldau.broker.link.copy.SourceLogs;
import io.moldau.broker.link.report.Findings;
import io.moldau.broker.link.source.TopicConfigs;
import io.moldau.metadata.link.Links;
import io.moldau.proto.link.LinkedTopic;
import io.moldau.proto.link.LinkedTopic.State;
import io.moldau.proto.link.Subject;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import org.apache.kafka.clients.admin.ConfigEntry.ConfigSource;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;

/// Compares the position of every group: its committed offsets, or a share group's start offsets.
final class GroupComparison {
    private static final long NONE = -1;

    /// A group's position in one partition, in both clusters.
    ///
    /// @param isUsed true if clients have used the group here
    /// @param isOwn true if a client set the position here, and not the link
    private record Position(
            String group,
            TopicPartition partition,
            long here,
            long there,
            boolean isUsed,
            boolean isOwn) {}

    private final Scope scope;
    private final SourceLogs logs;
    private final Baseline baseline;
    private final LocalGroups local;
    private final Set<String> moved = new TreeSet<>();
    private final Set<String> stayed = new TreeSet<>();

    GroupComparison(Scope scope, SourceLogs logs, Baseline baseline) {
        this.scope = scope;
        this.logs = logs;
        this.baseline = baseline;
        this.local = new LocalGroups(scope.link(), List.copyOf(scope.topics().values()));
    }

    /// @param committed the source's committed offsets by group
    /// @param shareStarts the source's start offsets by share group
    void comparePositions(
            Map<String, Map<TopicPartition, OffsetAndMetadata>> committed,
            Map<String, Map<TopicPartition, Long>> shareStarts,
            Findings findings) {
        committed.forEach((group, remoteOffsets) -> {
            var localOffsets = local.committed(group);
            boolean isUsed = local.isUsed(group);
            for (var partition : union(localOffsets.keySet(), remoteOffsets.keySet())) {
                var here = localOffsets.get(partition);
                var there = remoteOffsets.get(partition);
                compare(
                        new Position(
                                group,
                                partition,
                                here == null ? NONE : here.offset(),
                                there == null ? NONE : there.offset(),
                                isUsed,
                                here != null && !here.isCopied()),
                        findings);
            }
        });
        shareStarts.forEach((group, there) -> {
            var here = local.shareStarts(group);
            boolean isUsed = local.isUsed(group);
            for (var partition : union(here.keySet(), there.keySet())) {
                compare(
                        new Position(
                                group,
                                partition,
                                here.getOrDefault(partition, NONE),
                                there.getOrDefault(partition, NONE),
                                isUsed,
                                isUsed && here.containsKey(partition)),
                        findings);
            }
        });
        if (!moved.isEmpty()) {
            findings.note(
                    "these groups have positions of their own in this cluster: " + summary(moved));
        }
        if (!stayed.isEmpty()) {
            findings.note(
                    "these groups have positions of their own in the source: " + summary(stayed));
        }
    }

    private static Set<TopicPartition> union(Set<TopicPartition> some, Set<TopicPartition> others) {
        var all =
                new TreeSet<>(
                        Comparator.comparing(TopicPartition::topic)
                                .thenComparingInt(TopicPartition::partition));
        all.addAll(some);
        all.addAll(others);
        return all;
    }

    private void compare(Position position, Findings findings) {
        findings.compared();
        var topic = scope.topics().get(position.partition().topic());
        boolean toSource = Links.movesToSource(topic);
        // The link limits an offset beyond the end of the log to that end.
        var bounds = logs.bounds().get(position.partition());
        long end = bounds == null ? Long.MAX_VALUE : bounds.end();
        long origin = toSource ? position.here() : position.there();
        long copy = toSource ? position.there() : position.here();
        if (baseline.isReached(
                        Subject.OFFSETS, position.group(), position.partition(), origin, copy)
                || (copy == end && origin > end)) {
            return;
        }
        if (toSource && belongsToSource(position, topic)) {
            stayed.add(position.group());
        } else if (!toSource && belongsHere(position, topic)) {
            moved.add(position.group());
        } else {
            findings.differs(
                    copy > origin ? "ahead" : "behind",
                    position.group(),
                    "%s has %s here and %s in the source for %s%s"
                            .formatted(
                                    position.group(),
                                    describe(position.here()),
                                    describe(position.there()),
                                    position.partition(),
                                    local.hasMembers(position.group())
                                            ? ", and has members here"
                                            : ""));
        }
    }

    private static boolean belongsToSource(Position position, LinkedTopic topic) {
        if (position.there() == NONE) {
            return !position.isUsed();
        }
        return !position.isOwn()
                || (topic.getState() == State.RETURNED && position.there() > position.here());
    }

    /// Before the promotion, a position that is ahead here may be that of a trial consumer, and the
    /// group's application would skip records.
    private boolean belongsHere(Position position, LinkedTopic topic) {
        if (scope.link().image().links().pairLink() != null && Links.isCopy(topic)) {
            return false; // A standby has no positions of its own.
        }
        boolean isPromoted = scope.hasLink() && topic.getState() == State.PROMOTED;
        return position.there() == NONE
                ? position.isUsed() || isPromoted
                : position.isOwn() && isPromoted;
    }

    private static String describe(long offset) {
        return offset == NONE ? "no offset" : "offset " + offset;
    }

    /// A link does not copy group settings, but those of a share group decide which records it
    /// receives.
    void compareShareSettings(Set<String> shareGroups, Findings findings) throws LinkException {
        var resources =
                shareGroups.stream()
                        .map(group -> new ConfigResource(ConfigResource.Type.GROUP, group))
                        .toList();
        var source = scope.source();
        var configs = source.admin().describeConfigs(resources).values();
        for (var resource : resources) {
            var overrides = scope.link().image().configs(resource);
            var config =
                    source.get(
                            configs.get(resource),
                            "read the settings of the group " + resource.name());
            findings.compared();
            for (var entry : config.entries()) {
                var here = overrides.getOrDefault(entry.name(), "not set");
                var there = Objects.requireNonNullElse(entry.value(), "not set");
                if ((entry.source() == ConfigSource.DYNAMIC_GROUP_CONFIG
                                || overrides.containsKey(entry.name()))
                        && !TopicConfigs.isSame(here, there)) {
                    findings.differs(
                            entry.name(),
                            resource.name(),
                            "group %s: %s is %s here and %s in the source"
                                    .formatted(resource.name(), entry.name(), here, there));
                }
            }
        }
    }
}

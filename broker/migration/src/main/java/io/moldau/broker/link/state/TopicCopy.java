package io.moldau.broker.link.state;

import io.moldau.broker.config.TieredTopicRules;
import io.moldau.broker.link.common.CopiedTopics;
import io.moldau.broker.link.common.LinkContext;
import io.moldau.broker.link.common.LinkException;
import io.moldau.broker.link.common.Parts;
import io.moldau.broker.link.source.TopicConfigs;
import io.moldau.metadata.MetadataCommand.AlterConfigs;
import io.moldau.metadata.MetadataCommand.ConfigChange;
import io.moldau.metadata.TopicImage;
import io.moldau.metadata.link.Links;
import io.moldau.proto.link.CopiedState;
import io.moldau.proto.link.Link;
import io.moldau.proto.link.LinkedTopic;
import io.moldau.proto.link.PairChange;
import io.moldau.proto.link.StateRecord;
import java.util.ArrayList;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;
import org.jspecify.annotations.NullMarked;

/// One pass that makes the standby's topics those of the primary.
@NullMarked
final class TopicCopy {
    private static final int TOPICS_PER_COMMAND = 200;

    private final LinkContext link;
    private final Link current;
    private final ClusterState primary;
    private final CopiedState.Brokers here;
    private final CopiedTopics topics;
    private final Map<String, StateRecord.Overrides> marks = new TreeMap<>();

    /// The topics that are not up to date, with the reasons.
    final SortedMap<String, String> skipped = new TreeMap<>();

    /// The copies that the primary lacks without having deleted them.
    final Set<String> kept = new TreeSet<>();

    /// The topics that are tiered in only one cluster.
    final Set<String> withOwnTiering = new TreeSet<>();

    TopicCopy(LinkContext link, Link current, ClusterState primary, CopiedTopics topics) {
        this.link = link;
        this.current = current;
        this.primary = primary;
        this.here = BrokerSettings.of(link.image(), link.settings().get());
        this.topics = topics;
    }

    /// Adopts the topics that have a counterpart, and moves those that the primary has deleted to
    /// the trash. One that the primary merely lacks fails and keeps its records.
    void removeDeleted() throws LinkException {
        var adopted = new TreeMap<String, String>();
        var deletions = new ArrayList<LinkedTopic>();
        for (var copy : link.topics().stream().filter(Links::isCopy).toList()) {
            var sourceId = copy.getSourceTopicId();
            var original = primary.counterpartOf(copy.getName(), copy.getTopicId(), sourceId);
            if (original != null) {
                if (!original.getTopicId().equals(sourceId)) {
                    adopted.put(copy.getTopicId(), original.getTopicId());
                }
            } else if (sourceId.isEmpty() || primary.deletedTopicIds().contains(sourceId)) {
                deletions.add(copy);
            } else {
                kept.add(copy.getName());
                if (Links.isActive(copy)) {
                    link.fail(
                            copy,
                            "the primary does not have the topic, and has no record of its deletion");
                }
            }
        }
        topics.adopt(current, adopted);
        topics.trash(deletions);
    }

    /// @param hasAcls false if this cluster lacks ACLs of the primary, without which a new copy
    ///   could be read by more clients
    void createAndUpdate(boolean hasAcls) throws LinkException {
        for (var original : primary.topics().values()) {
            try {
                var local = link.image().topic(original.getName());
                if (local != null) {
                    update(local, original);
                } else if (hasAcls) {
                    create(original);
                } else {
                    throw new LinkException("the ACLs must be copied first");
                }
            } catch (LinkException e) {
                skipped.put(original.getName(), String.valueOf(e.getMessage()));
            }
        }
        for (var part : Parts.byCount(marks, TOPICS_PER_COMMAND)) {
            link.apply(
                    current,
                    PairChange.newBuilder()
                            .setRecordState(StateRecord.newBuilder().putAllDefaultOverrides(part)));
        }
    }

    private void create(CopiedState.Topic original) throws LinkException {
        var overrides = overridesOf(original, Map.of());
        var id =
                topics.create(
                        original.getName(),
                        original.getTopicId(),
                        original.getPartitionCount(),
                        topics.factorFor(original.getReplicationFactor()),
                        overrides.all());
        mark(id, Map.of(), overrides);
    }

    private void update(TopicImage local, CopiedState.Topic original) throws LinkException {
        var copy = link.image().links().topic(local.name());
        if (copy == null
                || !Links.isCopy(copy)
                || !copy.getSourceTopicId().equals(original.getTopicId())) {
            throw new LinkException("this cluster has another topic with that name");
        }
        topics.grow(local, original.getPartitionCount());
        var resource = TopicConfigs.resourceOf(local.name());
        var before = link.image().configs(resource);
        var overrides = overridesOf(original, before);
        if (!overrides.all().equals(before)) {
            LinkContext.await(link.submit(replacement(resource, overrides.all())));
        }
        mark(local.id(), copy.getDefaultOverridesMap(), overrides);
    }

    private TopicOverrides overridesOf(CopiedState.Topic original, Map<String, String> before)
            throws LinkException {
        var overrides = TopicOverrides.of(original, primary.brokers(), here, before);
        if (overrides.omitsTiering()) {
            withOwnTiering.add(original.getName());
        }
        if (!overrides.all().equals(before)) {
            var conflict = TieredTopicRules.conflict(link.settings().get(), overrides.all());
            if (conflict.isPresent()) {
                throw new LinkException(
                        "its settings conflict with tiered storage here: " + conflict.get());
            }
        }
        return overrides;
    }

    private void mark(Uuid id, Map<String, String> marked, TopicOverrides overrides) {
        if (!overrides.forDefaults().equals(marked)) {
            marks.put(
                    id.toString(),
                    StateRecord.Overrides.newBuilder()
                            .putAllValues(overrides.forDefaults())
                            .build());
        }
    }

    static AlterConfigs replacement(ConfigResource resource, Map<String, String> overrides) {
        var changes = new ArrayList<ConfigChange>();
        overrides.forEach((name, value) -> changes.add(ConfigChange.set(name, value)));
        return new AlterConfigs(resource, changes, true);
    }
}

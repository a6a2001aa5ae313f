package io.moldau.broker.link.sync;

import static io.moldau.broker.text.NameLists.summary;

import io.moldau.broker.config.ReplicationDefaults;
import io.moldau.broker.link.client.SourceConfig;
import io.moldau.broker.link.common.CopiedTopics;
import io.moldau.broker.link.common.LinkContext;
import io.moldau.broker.link.common.LinkException;
import io.moldau.broker.link.source.SourceCluster;
import io.moldau.broker.link.source.SourceReplicas;
import io.moldau.broker.link.source.TopicConfigs;
import io.moldau.metadata.MetadataCommand.AlterConfigs;
import io.moldau.metadata.MetadataCommand.ConfigChange;
import io.moldau.metadata.TopicImage;
import io.moldau.metadata.link.Links;
import io.moldau.proto.link.Link;
import io.moldau.proto.link.LinkedTopic;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.jspecify.annotations.Nullable;

/// Creates the source's new topics and partitions here, copies their configuration, and fails the
/// topics that the source has deleted or recreated.
final class TopicSync {
    /// A broker with stale metadata may briefly not know a topic.
    private static final long MISSING_MS_MAX = 3_000;

    /// @param skipped the selected topics that are not up to date, with the reasons
    record Result(SortedMap<String, String> skipped, List<String> notices) {}

    private final LinkContext link;
    private final CopiedTopics topics;
    private final Map<String, Long> missingSinceMs = new HashMap<>();

    TopicSync(LinkContext link) {
        this.link = link;
        this.topics = new CopiedTopics(link);
    }

    Result run(SourceCluster source, Link current) throws LinkException {
        var names = new TreeSet<>(link.topicNames(Links::isActive));
        missingSinceMs.keySet().retainAll(names);
        if (!current.getPromoted()) {
            source.selectedTopics().stream().filter(this::isNew).forEach(names::add);
        }
        var replicas = new SourceReplicas(source);
        boolean createsTopics = names.stream().anyMatch(name -> link.image().topic(name) == null);
        if (createsTopics) {
            replicas.listReassignments();
        }
        var descriptions = source.admin().describeTopics(names).topicNameValues();
        if (createsTopics) {
            descriptions.values().forEach(SourceCluster::attempt);
            replicas.listReassignments();
        }
        var configs = source.topicConfigs(names);
        var skipped = new TreeMap<String, String>();
        if (createsTopics) {
            skipped.putAll(withoutAcls(source, names));
            names.removeAll(skipped.keySet());
        }
        var unsupported = new TreeSet<String>();
        var validation = new CopiedValidation();
        for (var name : names) {
            try {
                var description = describe(source, name, descriptions.get(name));
                var linked = link.image().links().topic(name);
                if (description == null || (linked != null && isRecreated(linked, description))) {
                    continue;
                }
                if (isOwn(linked) && Links.isReversed(linked)) {
                    growSource(source, description);
                } else {
                    Config config =
                            source.get(
                                    configs.get(TopicConfigs.resourceOf(name)),
                                    "read its configuration");
                    int factor = factorOfCopy(description, replicas);
                    var inherited = ReplicationDefaults.withMinIsr(factor, Map.of(), link.image());
                    var copied = TopicConfigs.of(config, link.settings().get(), inherited);
                    unsupported.addAll(copied.unsupported());
                    sync(linked, description, factor, validation.adapt(name, copied, link.image()));
                }
            } catch (LinkException e) {
                skipped.put(name, e.getMessage());
            }
        }
        unsupported.addAll(validation.unsupported);
        return new Result(skipped, notices(skipped, unsupported, validation.reporting));
    }

    /// A copy is readable as soon as it exists, so it needs the ACLs that the source had when it
    /// listed the topic. Returns the new topics that must wait for them, with the reason.
    private Map<String, String> withoutAcls(SourceCluster source, Set<String> names) {
        var newTopics = names.stream().filter(name -> link.image().topic(name) == null).toList();
        var waiting = new HashMap<String, String>();
        try {
            waiting.putAll(AccessSync.copyAcls(link, source, newTopics));
            waiting.keySet().retainAll(Set.copyOf(newTopics));
        } catch (LinkException e) {
            newTopics.forEach(
                    name -> waiting.put(name, "the ACLs must be copied first: " + e.getMessage()));
        }
        return waiting;
    }

    private boolean isOwn(@Nullable LinkedTopic linked) {
        return linked != null && linked.getLink().equals(link.name());
    }

    private boolean isNew(String name) {
        return !isOwn(link.image().links().topic(name));
    }

    /// Returns null if the source no longer has the topic.
    private @Nullable TopicDescription describe(
            SourceCluster source, String name, KafkaFuture<TopicDescription> described)
            throws LinkException {
        if (!(SourceCluster.attempt(described).failure()
                instanceof UnknownTopicOrPartitionException)) {
            missingSinceMs.remove(name);
            return source.get(described, "describe it");
        }
        var linked = link.image().links().topic(name);
        long sinceMs = missingSinceMs.computeIfAbsent(name, _ -> link.nowMs());
        if (isOwn(linked) && link.nowMs() - sinceMs >= MISSING_MS_MAX) {
            link.fail(linked, "the topic was deleted in the source");
        }
        return null;
    }

    private boolean isRecreated(LinkedTopic linked, TopicDescription description) {
        if (!isOwn(linked)
                || SourceConfig.isSameTopic(linked.getSourceTopicId(), description.topicId())) {
            return false;
        }
        link.fail(
                linked,
                "the topic was deleted and created again in the source: its ID changed from %s to %s"
                        .formatted(linked.getSourceTopicId(), description.topicId()));
        return true;
    }

    private int factorOfCopy(TopicDescription description, SourceReplicas replicas) {
        var image = link.image();
        var local = image.topic(description.name());
        if (local != null) {
            return local.partitions().getFirst().targetReplicas().size();
        }
        return topics.factorFor(replicas.factorOf(description));
    }

    private void sync(
            @Nullable LinkedTopic linked,
            TopicDescription description,
            int factor,
            Map<String, String> overrides)
            throws LinkException {
        var local = link.image().topic(description.name());
        if (local == null) {
            topics.create(
                    description.name(),
                    description.topicId().toString(),
                    description.partitions().size(),
                    factor,
                    overrides);
        } else if (!isOwn(linked)) {
            throw new LinkException("a topic with this name already exists in this cluster");
        } else if (Links.isCopy(linked)) {
            update(local, description, overrides);
        }
    }

    private void update(
            TopicImage local, TopicDescription description, Map<String, String> overrides)
            throws LinkException {
        topics.grow(local, description.partitions().size());
        var resource = TopicConfigs.resourceOf(local.name());
        var current = new TreeMap<>(link.image().configs(resource));
        current.keySet().removeIf(TopicConfigs::isForTieredStorage);
        if (!overrides.equals(current)) {
            var conflict =
                    TopicConfigs.tieringConflict(
                            overrides, link.image().configs(resource), link.settings().get());
            if (conflict.isPresent()) {
                throw new LinkException(
                        "the source's settings conflict with tiered storage here, so the copy keeps its own; change either topic. "
                                + conflict.get());
            }
            var changes = new ArrayList<ConfigChange>();
            overrides.forEach((name, value) -> changes.add(ConfigChange.set(name, value)));
            current.keySet().removeAll(overrides.keySet());
            current.keySet().forEach(name -> changes.add(ConfigChange.delete(name)));
            LinkContext.await(link.submit(new AlterConfigs(resource, changes, false)));
        }
    }

    /// Gives a reversed topic of the source the partitions that were added here.
    private void growSource(SourceCluster source, TopicDescription description)
            throws LinkException {
        var local = link.image().topic(description.name());
        if (local != null && local.partitions().size() > description.partitions().size()) {
            var grown = Map.of(local.name(), NewPartitions.increaseTo(local.partitions().size()));
            source.get(
                    source.admin().createPartitions(grown).all(), "add partitions in the source");
        }
    }

    private static List<String> notices(
            Map<String, String> skipped, Set<String> unsupported, Set<String> reporting) {
        var notices = new ArrayList<>(CopiedTopics.describeSkipped(skipped));
        if (!unsupported.isEmpty()) {
            notices.add(unsupportedSettings(unsupported));
        }
        if (!reporting.isEmpty()) {
            notices.add(
                    "These topics have schema.validation.mode=report, because this cluster lacks their subjects or their naming strategy: %s. Run 'moldau schemas import' before the promotion, or set the mode after it."
                            .formatted(summary(reporting)));
        }
        return notices;
    }

    static String unsupportedSettings(Set<String> names) {
        return "Topic settings that Moldau does not accept are left out: %s."
                .formatted(summary(names));
    }
}

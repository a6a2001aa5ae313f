package io.moldau.cli.apply;

import io.moldau.cli.admin.AddingReplicas;
import io.moldau.cli.apply.file.Ownership.Kind;
import io.moldau.cli.apply.file.Setup;
import io.moldau.cli.common.Lookups;
import io.moldau.cli.text.Words;
import java.util.ArrayList;
import java.util.Objects;
import java.util.Optional;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.jspecify.annotations.NullMarked;

/// Compares the topics.
@NullMarked
record TopicPlanner(Setup setup, ClusterReader cluster, Plan plan) {
    void planAll() throws Exception {
        var described = cluster.topics(setup.topics().keySet());
        var existing = new ArrayList<TopicDescription>();
        for (var topic : setup.topics().values()) {
            plan.compare(
                    targetOf(topic),
                    () ->
                            Lookups.find(
                                            Objects.requireNonNull(described.get(topic.name())),
                                            UnknownTopicOrPartitionException.class)
                                    .ifPresentOrElse(existing::add, () -> create(topic)));
        }
        var configs =
                cluster.configs(
                        ConfigResource.Type.TOPIC,
                        existing.stream().map(TopicDescription::name).toList());
        var settings = new SettingsPlanner(setup, cluster, plan);
        for (var current : AddingReplicas.removeFrom(existing, cluster.admin())) {
            var topic = Objects.requireNonNull(setup.topics().get(current.name()));
            var resource = new ConfigResource(ConfigResource.Type.TOPIC, topic.name());
            resize(topic, current);
            plan.compare(
                    targetOf(topic),
                    () ->
                            settings.compare(
                                    targetOf(topic),
                                    resource,
                                    topic.config(),
                                    ClusterReader.resultOf(configs, resource)));
        }
        if (setup.ownership().ownsAny(Kind.TOPIC)) {
            plan.search(EntryType.TOPIC, "topics", this::planUnlisted);
        }
    }

    private static Target targetOf(Setup.Topic topic) {
        return new Target(EntryType.TOPIC, topic.name(), topic.location());
    }

    private void create(Setup.Topic topic) {
        var factor =
                Optional.ofNullable(topic.replicationFactor())
                        .map(count -> (short) Math.min(count, Short.MAX_VALUE));
        var request =
                new NewTopic(topic.name(), Optional.ofNullable(topic.partitions()), factor)
                        .configs(topic.config());
        plan.add(
                targetOf(topic),
                Change.Verb.CREATE,
                "the topic " + topic.name(),
                new Operation.CreateTopic(request));
    }

    private void resize(Setup.Topic topic, TopicDescription current) {
        var name = topic.name();
        int partitions = current.partitions().size();
        int wanted = Objects.requireNonNullElse(topic.partitions(), partitions);
        if (wanted > partitions) {
            plan.add(
                    targetOf(topic),
                    Change.Verb.ADD,
                    "%s to %s, so keys map to other partitions"
                            .formatted(Words.count(wanted - partitions, "partition"), name),
                    new Operation.AddPartitions(name, wanted));
        } else if (wanted < partitions) {
            plan.keep(
                    targetOf(topic),
                    "%s keeps its %s partitions, because partitions cannot be removed."
                            .formatted(name, partitions));
        }
        var factor = topic.replicationFactor();
        if (factor != null
                && current.partitions().stream()
                        .anyMatch(partition -> partition.replicas().size() != factor)) {
            plan.keep(
                    targetOf(topic),
                    "%s keeps its replication factor; change it with: moldau topics alter %s --replication-factor %s"
                            .formatted(name, name, factor));
        }
    }

    private void planUnlisted() throws Exception {
        var names = cluster.ownedTopics(setup.ownership());
        names.removeAll(setup.topics().keySet());
        var described = cluster.topics(names);
        for (var name : names) {
            plan.pruneUnlisted(
                    Kind.TOPIC,
                    name,
                    new Target(EntryType.TOPIC, name, null),
                    Change.Verb.DELETE,
                    "the topic " + name,
                    new Operation.DeleteTopic(ClusterReader.resultOf(described, name).topicId()));
        }
    }
}

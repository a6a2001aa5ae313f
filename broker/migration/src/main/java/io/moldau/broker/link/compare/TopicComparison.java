package io.moldau.broker.link.compare;

import static io.moldau.broker.text.NameLists.summary;

import io.moldau.broker.config.ReplicationDefaults;
import io.moldau.broker.config.definition.SettingTable;
import io.moldau.broker.link.client.SourceConfig;
import io.moldau.broker.link.common.LinkException;
import io.moldau.broker.link.report.Acceptance;
import io.moldau.broker.link.report.Findings;
import io.moldau.broker.link.source.SourceCluster;
import io.moldau.broker.link.source.SourceReplicas;
import io.moldau.broker.link.source.TopicConfigs;
import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.link.Links;
import io.moldau.proto.link.LinkedTopic;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;

/// Compares which topics and partitions the clusters have, and their effective settings.
final class TopicComparison {
    private final Scope scope;
    private final SourceCluster source;
    private final ClusterImage image;
    private final Map<String, KafkaFuture<TopicDescription>> descriptions;
    private final Map<ConfigResource, KafkaFuture<Config>> configs;

    private final SourceReplicas replicas;
    private boolean hasListedReassignments;

    TopicComparison(Scope scope) {
        this.scope = scope;
        this.source = scope.source();
        this.image = scope.link().image();
        var names = scope.topics().keySet();
        this.descriptions = source.admin().describeTopics(names).topicNameValues();
        this.configs = source.topicConfigs(names);
        this.replicas = new SourceReplicas(source);
    }

    void compareTopics(Findings findings) throws LinkException {
        scope.topics().values().forEach(topic -> compareTopic(topic, findings));
        if (scope.movesToSource()) {
            scope.otherTopics().stream()
                    .filter(this::isLeftOut)
                    .forEach(name ->
                            findings.differs(
                                    Acceptance.MISSING_TOPIC,
                                    name,
                                    name
                                            + " was created in this cluster, and is not written back"));
            return;
        }
        for (var name : source.selectedTopics()) {
            if (isLeftOut(name)) {
                findings.differs(
                        Acceptance.MISSING_TOPIC,
                        name,
                        name
                                + (image.topic(name) == null
                                        ? " is only in the source"
                                        : " is not a copy of the source's topic"));
            }
        }
        new HiddenTopics(scope, this::isLeftOut).report(findings);
    }

    private boolean isLeftOut(String name) {
        var linked = image.links().topic(name);
        return scope.selects().test(name)
                && !scope.topics().containsKey(name)
                && !(scope.hasLink()
                        && linked != null
                        && linked.getLink().equals(scope.link().name()));
    }

    private void compareTopic(LinkedTopic topic, Findings findings) {
        var name = topic.getName();
        var here = image.topic(name);
        var there = SourceCluster.attempt(descriptions.get(name));
        if (there.failure() != null
                && !(there.failure() instanceof UnknownTopicOrPartitionException)) {
            findings.unchecked(
                    name, source.failure("describe " + name, there.failure()).getMessage());
            return;
        }
        findings.compared();
        if (there.value() == null || here == null) {
            findings.differs(
                    "deleted",
                    name,
                    "%s does not exist in %s"
                            .formatted(name, here == null ? "this cluster" : "the source"));
        } else if (!SourceConfig.isSameTopic(topic.getSourceTopicId(), there.value().topicId())) {
            findings.differs(
                    "recreated", name, name + " was deleted and created again in the source");
        } else if (here.partitions().size() != there.value().partitions().size()) {
            findings.differs(
                    "partitions",
                    name,
                    "%s has %s partitions here and %s in the source"
                            .formatted(
                                    name,
                                    here.partitions().size(),
                                    there.value().partitions().size()));
        } else if (!topic.getFailure().isEmpty()) {
            findings.differs(
                    "failed", name, "%s has failed: %s".formatted(name, topic.getFailure()));
        }
    }

    void compareSettings(Findings findings) {
        var topicsByNote = new TreeMap<String, List<String>>();
        for (var topic : scope.topics().values()) {
            var name = topic.getName();
            BiConsumer<String, String> note =
                    (_, text) ->
                            topicsByNote.computeIfAbsent(text, _ -> new ArrayList<>()).add(name);
            BiConsumer<String, String> differs =
                    (setting, text) -> findings.differs(setting, name, name + ": " + text);
            try {
                var config =
                        source.get(
                                configs.get(TopicConfigs.resourceOf(name)),
                                "read the settings of " + name);
                compareValues(topic, config, differs, note);
                if (!Links.movesToSource(topic)) {
                    var description = source.get(descriptions.get(name), "describe " + name);
                    compareReplicas(description, config, differs, note);
                }
                findings.compared();
            } catch (LinkException e) {
                findings.unchecked(name, e.getMessage());
            }
        }
        if (!scope.movesToSource()) {
            new BrokerDefaults(scope).report(findings);
        }
        topicsByNote.forEach((note, names) -> findings.note(summary(names) + ": " + note));
    }

    private void compareValues(
            LinkedTopic topic,
            Config config,
            BiConsumer<String, String> differs,
            BiConsumer<String, String> note) {
        var overrides = image.configs(TopicConfigs.resourceOf(topic.getName()));
        var copy = image.topic(topic.getName());
        var effective =
                copy == null
                        ? overrides
                        : ReplicationDefaults.withMinIsr(
                                copy.partitions().getFirst().originalReplicaCount(),
                                overrides,
                                image);
        var local = scope.link().settings().get();
        TopicConfigs.valuesOf(config)
                .forEach((name, there) -> {
                    boolean matters = TopicConfigs.INHERITED.contains(name);
                    if (!matters
                            && !TopicConfigs.isOverride(config, name)
                            && !overrides.containsKey(name)) {
                        return;
                    }
                    var here =
                            SettingTable.topic(name).isPresent()
                                    ? local.topicValue(name, effective)
                                    : "not supported";
                    if (TopicConfigs.isSame(here, there)) {
                        return;
                    }
                    // A default that is more durable here is kept on purpose, and the source's is
                    // its own.
                    boolean isHarmless =
                            !matters
                                    || TopicConfigs.isMoreDurable(name, here, there)
                                    || (Links.movesToSource(topic)
                                            ? TopicConfigs.acceptsMore(name, there, here)
                                            : TopicConfigs.acceptsMore(name, here, there));
                    (isHarmless ? note : differs)
                            .accept(
                                    name,
                                    "%s is %s here and %s in the source"
                                            .formatted(name, here, there));
                });
    }

    /// The number of replicas caps `min.insync.replicas`.
    private void compareReplicas(
            TopicDescription description,
            Config config,
            BiConsumer<String, String> differs,
            BiConsumer<String, String> note)
            throws LinkException {
        var local = image.topic(description.name());
        if (local == null) {
            return;
        }
        int here =
                local.partitions().stream()
                        .mapToInt(p -> p.targetReplicas().size())
                        .min()
                        .orElse(0);
        if (here < replicas.factorOf(description) && !hasListedReassignments) {
            replicas.listReassignments();
            hasListedReassignments = true;
        }
        int there = replicas.factorOf(description);
        var setting = TopicConfigs.valuesOf(config).getOrDefault(TopicConfigs.MIN_ISR, "1");
        int minIsr = Integer.parseInt(setting.trim());
        if (here < there) {
            (here < minIsr ? differs : note)
                    .accept(
                            "replication.factor",
                            "the replication factor is %s here and %s in the source, whose min.insync.replicas is %s"
                                    .formatted(here, there, minIsr));
        }
    }
}

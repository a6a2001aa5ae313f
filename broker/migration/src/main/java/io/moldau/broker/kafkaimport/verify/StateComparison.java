package io.moldau.broker.kafkaimport.verify;

import io.moldau.broker.kafkaimport.ImportPlan;
import io.moldau.broker.link.report.Findings;
import io.moldau.broker.link.source.TopicConfigs;
import io.moldau.broker.quota.value.QuotaEntities;
import io.moldau.broker.validation.rule.ValidationRule;
import io.moldau.metadata.ImportEntry;
import io.moldau.metadata.QuotaEntity;
import io.moldau.metadata.TopicImage;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.SecurityDisabledException;
import org.apache.kafka.common.quota.ClientQuotaFilter;
import org.jspecify.annotations.NullMarked;

/// Compares one node's copy of Kafka's metadata and committed offsets with a cluster.
///
/// @param topics the topics that both have, by name
@NullMarked
record StateComparison(ImportPlan plan, Admin admin, Map<String, TopicImage> topics) {
    void compareSettings(Findings findings) throws ExecutionException, InterruptedException {
        var entries =
                plan.entries(ImportEntry.Configs.class).stream()
                        .filter(entry ->
                                entry.resource().type() == ConfigResource.Type.TOPIC
                                        && topics.containsKey(entry.resource().name()))
                        .collect(
                                Collectors.toMap(
                                        ImportEntry.Configs::resource,
                                        ImportEntry.Configs::overrides));
        admin.describeConfigs(entries.keySet())
                .all()
                .get()
                .forEach((topic, config) -> {
                    findings.compared();
                    entries.getOrDefault(topic, Map.of())
                            .forEach((name, value) -> {
                                var here =
                                        config.get(name) == null
                                                ? ""
                                                : String.valueOf(config.get(name).value());
                                // The import has set the mode, and tells the operator to change it.
                                if (!TopicConfigs.isSame(here, value)
                                        && !name.equals(ValidationRule.MODE)) {
                                    findings.differs(
                                            name,
                                            topic.name(),
                                            "%s: %s is %s here and %s in Kafka"
                                                    .formatted(topic.name(), name, here, value));
                                }
                            });
                });
        plan.findings()
                .omissions()
                .forEach(each ->
                        findings.note(
                                "not imported: %s: %s".formatted(each.subject(), each.reason())));
    }

    void compareOffsets(Findings findings) throws ExecutionException, InterruptedException {
        var byGroup =
                plan.entries(ImportEntry.Offsets.class).stream()
                        .filter(entry -> entry.producer() == null)
                        .collect(
                                Collectors.groupingBy(
                                        ImportEntry.Offsets::group,
                                        TreeMap::new,
                                        Collectors.toList()));
        for (var group : byGroup.entrySet()) {
            var here =
                    admin.listConsumerGroupOffsets(group.getKey())
                            .partitionsToOffsetAndMetadata()
                            .get();
            group.getValue().forEach(entry -> compareOffsets(entry, here, findings));
        }
    }

    /// An offset is ahead if another node had a later copy, or a decided transaction had an offset.
    private void compareOffsets(
            ImportEntry.Offsets entry,
            Map<TopicPartition, OffsetAndMetadata> all,
            Findings findings) {
        var topic = topics.get(entry.topic());
        entry.offsets()
                .forEach((index, kafka) -> {
                    if (topic == null
                            || !topic.hasPartition(index)
                            || !List.of(Uuid.ZERO_UUID, topic.id()).contains(kafka.topicId())) {
                        return;
                    }
                    var partition = new TopicPartition(topic.name(), index);
                    var here = all.get(partition);
                    var text =
                            "%s has %s for %s here, and the offset %s in Kafka"
                                    .formatted(
                                            entry.group(),
                                            here == null
                                                    ? "no offset"
                                                    : "the offset " + here.offset(),
                                            partition,
                                            kafka.offset());
                    findings.compared();
                    if (here == null || here.offset() < kafka.offset()) {
                        findings.differs("behind", entry.group(), text);
                    } else if (here.offset() > kafka.offset()) {
                        findings.note(text);
                    }
                });
    }

    void compareAcls(Findings findings) throws ExecutionException, InterruptedException {
        var kafka = plan.entries(ImportEntry.Acl.class).stream().map(ImportEntry.Acl::acl).toList();
        Set<AclBinding> here;
        try {
            here = new HashSet<>(admin.describeAcls(AclBindingFilter.ANY).values().get());
        } catch (ExecutionException e) {
            if (!(e.getCause() instanceof SecurityDisabledException)) {
                throw e;
            }
            if (!kafka.isEmpty()) {
                findings.differs(
                        "unenforced",
                        "all",
                        "Kafka has ACLs, but this cluster has no authorizer.class.name");
            }
            return;
        }
        for (var acl : kafka) {
            findings.compared();
            if (!here.remove(acl)) {
                findings.differs("missing", acl.entry().principal(), acl + " is only in Kafka");
            }
        }
        here.forEach(acl ->
                findings.differs(
                        "extra", acl.entry().principal(), acl + " is only in this cluster"));
    }

    void compareQuotas(Findings findings) throws ExecutionException, InterruptedException {
        var here = new HashMap<QuotaEntity, Map<String, Double>>();
        admin.describeClientQuotas(ClientQuotaFilter.all())
                .entities()
                .get()
                .forEach((entity, values) -> here.put(QuotaEntities.of(entity), values));
        for (var entry : plan.entries(ImportEntry.Quotas.class)) {
            var kafka = new TreeMap<String, Double>();
            entry.values().forEach((key, value) -> kafka.put(key.toString(), value));
            var values = here.getOrDefault(entry.entity(), Map.of());
            findings.compared();
            if (!values.equals(kafka)) {
                findings.differs(
                        "different",
                        "all",
                        "%s has %s here and %s in Kafka".formatted(entry.entity(), values, kafka));
            }
        }
    }

    void compareUsers(Findings findings) throws ExecutionException, InterruptedException {
        var here = admin.describeUserScramCredentials().all().get();
        for (var entry : plan.entries(ImportEntry.User.class)) {
            var name = entry.user().name();
            var described = here.get(name);
            var mechanisms =
                    described == null
                            ? List.<String>of()
                            : described.credentialInfos().stream()
                                    .map(info -> info.mechanism().mechanismName())
                                    .toList();
            findings.compared();
            for (var mechanism : entry.user().credentials().keySet()) {
                if (!mechanisms.contains(mechanism.mechanismName())) {
                    findings.differs(
                            "missing",
                            name,
                            "%s has no password for %s here"
                                    .formatted(name, mechanism.mechanismName()));
                }
            }
        }
    }
}

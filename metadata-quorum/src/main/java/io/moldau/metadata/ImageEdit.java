package io.moldau.metadata;

import static io.moldau.env.Invariant.check;

import java.util.Map;
import java.util.Objects;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.config.ConfigResource;
import org.jspecify.annotations.Nullable;
import org.pcollections.HashTreePMap;
import org.pcollections.PMap;

/// Builds a new image from an existing one. Unchanged structures are shared.
final class ImageEdit {
    private final ClusterImage base;
    private String clusterId;
    private int featureLevel;
    private long lastNodeEpoch;
    private long nextProducerId;
    private PMap<Integer, NodeImage> nodes;
    private PMap<String, TopicImage> topics;
    private PMap<Uuid, TopicImage> topicsById;
    private PMap<String, String> dottedNames;
    private PMap<ConfigResource, PMap<String, String>> configs;
    private PMap<String, GroupImage> groups;
    private PMap<String, ConsumerGroupImage> consumerGroups;
    private TransactionsImage transactions;
    private PMap<String, UserImage> users;
    private PMap<String, TokenImage> tokens;
    private AccessRules accessRules;
    private PMap<QuotaEntity, PMap<QuotaKey, Double>> quotas;

    ImageEdit(ClusterImage base) {
        this.base = base;
        var parts = base.parts();
        clusterId = parts.clusterId();
        featureLevel = parts.featureLevel();
        lastNodeEpoch = parts.lastNodeEpoch();
        nextProducerId = parts.nextProducerId();
        nodes = parts.nodes();
        topics = parts.topics();
        topicsById = parts.topicsById();
        dottedNames = parts.dottedNames();
        configs = parts.configs();
        groups = parts.groups();
        consumerGroups = parts.consumerGroups();
        transactions = parts.transactions();
        users = parts.users();
        tokens = parts.tokens();
        accessRules = parts.accessRules();
        quotas = parts.quotas();
    }

    /// Returns the key under which topic names collide, or null if the name contains neither '.'
    /// nor '_'. Metric names do not distinguish these characters, so two topics must not differ
    /// only in them.
    static @Nullable String dottedKey(String topic) {
        return topic.indexOf('.') < 0 && topic.indexOf('_') < 0 ? null : topic.replace('.', '_');
    }

    ImageEdit clusterId(String id) {
        clusterId = id;
        return this;
    }

    ImageEdit featureLevel(int level) {
        featureLevel = level;
        return this;
    }

    ImageEdit lastNodeEpoch(long epoch) {
        check(epoch >= lastNodeEpoch, "node epoch decreased from %s to %s", lastNodeEpoch, epoch);
        lastNodeEpoch = epoch;
        return this;
    }

    ImageEdit nextProducerId(long id) {
        check(id >= nextProducerId, "next producer ID decreased from %s to %s", nextProducerId, id);
        nextProducerId = id;
        return this;
    }

    ImageEdit put(NodeImage node) {
        var before = nodes.get(node.id());
        if (before != null) {
            check(
                    node.nodeEpoch() >= before.nodeEpoch(),
                    "epoch of node %s decreased from %s to %s",
                    node.id(),
                    before.nodeEpoch(),
                    node.nodeEpoch());
        }
        nodes = nodes.plus(node.id(), node);
        return this;
    }

    ImageEdit removeNode(int id) {
        nodes = nodes.minus(id);
        return this;
    }

    /// Returns the topic including the edits so far.
    @Nullable TopicImage topic(String name) {
        return topics.get(name);
    }

    @Nullable TopicImage topic(Uuid id) {
        return topicsById.get(id);
    }

    ImageEdit put(TopicImage topic) {
        var before = topics.get(topic.name());
        if (before != null) {
            checkSuccession(before, topic);
        }
        topics = topics.plus(topic.name(), topic);
        topicsById = topicsById.plus(topic.id(), topic);
        var key = dottedKey(topic.name());
        if (key != null && !Objects.equals(dottedNames.get(key), topic.name())) {
            dottedNames = dottedNames.plus(key, topic.name());
        }
        return this;
    }

    /// Checks that epochs and the partition count do not decrease. A node that has seen the higher
    /// values would ignore the update.
    @SuppressWarnings("ReferenceEquality") // Unchanged structures are shared, not copied.
    private static void checkSuccession(TopicImage before, TopicImage after) {
        int count = before.partitions().size();
        check(
                after.partitions().size() >= count,
                "partition count decreased from %s to %s",
                count,
                after.partitions().size());
        for (int i = 0; i < count; i++) {
            var old = before.partitions().get(i);
            var now = after.partitions().get(i);
            if (old != now) {
                check(
                        now.leaderEpoch() >= old.leaderEpoch(),
                        "leader epoch of partition %s decreased from %s to %s",
                        i,
                        old.leaderEpoch(),
                        now.leaderEpoch());
                check(
                        now.partitionEpoch() > old.partitionEpoch(),
                        "partition %s changed but its partition epoch did not increase: from %s to %s",
                        i,
                        old.partitionEpoch(),
                        now.partitionEpoch());
            }
        }
    }

    ImageEdit remove(TopicImage topic) {
        topics = topics.minus(topic.name());
        topicsById = topicsById.minus(topic.id());
        var key = dottedKey(topic.name());
        if (key != null) {
            dottedNames = dottedNames.minus(key);
        }
        configs = configs.minus(new ConfigResource(ConfigResource.Type.TOPIC, topic.name()));
        transactions = transactions.withoutTopic(topic.id());
        return this;
    }

    ImageEdit configs(ConfigResource resource, Map<String, String> overrides) {
        configs =
                overrides.isEmpty()
                        ? configs.minus(resource)
                        : configs.plus(resource, HashTreePMap.from(overrides));
        return this;
    }

    ImageEdit put(GroupImage group) {
        groups = groups.plus(group.groupId(), group);
        consumerGroups = consumerGroups.minus(group.groupId());
        return this;
    }

    ImageEdit put(ConsumerGroupImage group) {
        consumerGroups = consumerGroups.plus(group.groupId(), group);
        groups = groups.minus(group.groupId());
        return this;
    }

    ImageEdit removeGroup(String id) {
        groups = groups.minus(id);
        consumerGroups = consumerGroups.minus(id);
        return this;
    }

    /// Advances the next producer ID past `id`. Does nothing if `id` was already allocated.
    ImageEdit producerIdTaken(long id) {
        return id < nextProducerId ? this : nextProducerId(id + 1);
    }

    ImageEdit put(TransactionImage transaction) {
        transactions = transactions.put(transaction);
        return this;
    }

    ImageEdit put(DecidedTransaction transaction) {
        transactions = transactions.put(transaction);
        return this;
    }

    ImageEdit remove(TransactionImage transaction) {
        transactions = transactions.remove(transaction);
        return this;
    }

    ImageEdit put(UserImage user) {
        users = users.plus(user.name(), user);
        return this;
    }

    ImageEdit removeUser(String name) {
        users = users.minus(name);
        return this;
    }

    ImageEdit put(TokenImage token) {
        tokens = tokens.plus(token.id(), token);
        return this;
    }

    ImageEdit removeToken(String id) {
        tokens = tokens.minus(id);
        return this;
    }

    ImageEdit put(AclBinding accessRule) {
        accessRules = accessRules.plus(accessRule);
        return this;
    }

    ImageEdit remove(AclBinding accessRule) {
        accessRules = accessRules.minus(accessRule);
        return this;
    }

    ImageEdit quotas(QuotaEntity entity, PMap<QuotaKey, Double> values) {
        quotas = values.isEmpty() ? quotas.minus(entity) : quotas.plus(entity, values);
        return this;
    }

    ClusterImage done() {
        var parts =
                new ClusterImage.Parts(
                        clusterId,
                        featureLevel,
                        lastNodeEpoch,
                        nextProducerId,
                        nodes,
                        topics,
                        topicsById,
                        dottedNames,
                        configs,
                        groups,
                        consumerGroups,
                        transactions,
                        users,
                        tokens,
                        accessRules,
                        quotas);
        return new ClusterImage(parts, base.appliedIndex(), base.controllerId());
    }
}

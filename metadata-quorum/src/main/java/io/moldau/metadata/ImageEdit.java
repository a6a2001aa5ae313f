package io.moldau.metadata;

import static io.moldau.env.Invariant.check;

import io.moldau.metadata.backup.Backups;
import io.moldau.metadata.collection.HashTrie;
import io.moldau.metadata.link.Links;
import io.moldau.metadata.schema.SchemasImage;
import io.moldau.metadata.share.ShareGroupsImage;
import io.moldau.metadata.streams.StreamsGroupImage;
import io.moldau.metadata.tier.TieredLogs;
import java.util.Map;
import java.util.Objects;
import java.util.function.UnaryOperator;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.config.ConfigResource;
import org.jspecify.annotations.Nullable;
import org.pcollections.HashTreePMap;
import org.pcollections.PMap;

/// Builds a new image from an existing one. Unchanged structures are shared.
public final class ImageEdit {
    private final ClusterImage base;
    private String clusterId;
    private int featureLevel;
    private long lastNodeEpoch;
    private long firstBrokerEpoch;
    private long nextProducerId;
    private PMap<Integer, NodeImage> nodes;
    private HashTrie<String, TopicImage> topics;
    private ImageIndexes indexes;
    private HashTrie<Uuid, TopicImage> topicsById;
    private PMap<String, String> namesByCollisionKey;
    private TopicTrash trash;
    private DeletedTopics deletedTopics;
    private DeletedTopics localDeletions;
    private HashTrie<ConfigResource, PMap<String, String>> configs;
    private PMap<String, GroupImage> groups;
    private PMap<String, ConsumerGroupImage> consumerGroups;
    private PMap<String, StreamsGroupImage> streamsGroups;
    private ShareGroupsImage shareGroups;
    private TransactionsImage transactions;
    private PMap<String, UserImage> users;
    private PMap<String, TokenImage> tokens;
    private Acls acls;
    private ImportImage kafkaImport;
    private Links links;
    private SchemasImage schemas;
    private RebalanceLog rebalances;
    private TieredLogs tieredLogs;
    private Backups backups;
    private BalancerImage balancer;
    private PMap<QuotaEntity, PMap<QuotaKey, Double>> quotas;

    public ImageEdit(ClusterImage base) {
        this.base = base;
        var parts = base.parts();
        clusterId = parts.clusterId();
        featureLevel = parts.featureLevel();
        lastNodeEpoch = parts.lastNodeEpoch();
        firstBrokerEpoch = parts.firstBrokerEpoch();
        nextProducerId = parts.nextProducerId();
        nodes = parts.nodes();
        topics = parts.topics();
        indexes = base.indexes();
        topicsById = parts.topicsById();
        namesByCollisionKey = parts.namesByCollisionKey();
        trash = parts.trash();
        deletedTopics = parts.deletedTopics();
        localDeletions = base.localDeletions();
        configs = parts.configs();
        groups = parts.groups();
        consumerGroups = parts.consumerGroups();
        streamsGroups = parts.streamsGroups();
        shareGroups = parts.shareGroups();
        transactions = parts.transactions();
        users = parts.users();
        tokens = parts.tokens();
        acls = parts.acls();
        kafkaImport = parts.kafkaImport();
        links = parts.links();
        schemas = parts.schemas();
        rebalances = parts.rebalances();
        tieredLogs = parts.tieredLogs();
        backups = parts.backups();
        balancer = parts.balancer();
        quotas = parts.quotas();
    }

    /// Returns the key under which topic names collide, or null if the name contains neither '.'
    /// nor '_'. Metric names do not distinguish these characters, so two topics must not differ
    /// only in them.
    public static @Nullable String collisionKey(String topic) {
        return topic.indexOf('.') < 0 && topic.indexOf('_') < 0 ? null : topic.replace('.', '_');
    }

    public ImageEdit clusterId(String id) {
        clusterId = id;
        return this;
    }

    public ImageEdit featureLevel(int level) {
        featureLevel = level;
        return this;
    }

    public ImageEdit lastNodeEpoch(long epoch) {
        check(epoch >= lastNodeEpoch, "node epoch decreased from %s to %s", lastNodeEpoch, epoch);
        lastNodeEpoch = epoch;
        return this;
    }

    public ImageEdit nextProducerId(long id) {
        check(id >= nextProducerId, "next producer ID decreased from %s to %s", nextProducerId, id);
        nextProducerId = id;
        return this;
    }

    public ImageEdit firstBrokerEpoch(long epoch) {
        firstBrokerEpoch = epoch;
        return this;
    }

    public ImageEdit put(NodeImage node) {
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

    public ImageEdit removeNode(int id) {
        nodes = nodes.minus(id);
        return this;
    }

    /// Returns the topic including the edits so far.
    public @Nullable TopicImage topic(String name) {
        return topics.get(name);
    }

    public @Nullable TopicImage topic(Uuid id) {
        return topicsById.get(id);
    }

    public ImageEdit put(TopicImage topic) {
        var before = topics.get(topic.name());
        if (before != null) {
            TransitionChecks.checkTopic(before, topic);
        }
        topics = topics.plus(topic.name(), topic);
        indexes = indexes.withTopic(topic.name(), before, topic);
        topicsById = topicsById.plus(topic.id(), topic);
        var key = collisionKey(topic.name());
        if (key != null && !Objects.equals(namesByCollisionKey.get(key), topic.name())) {
            namesByCollisionKey = namesByCollisionKey.plus(key, topic.name());
        }
        return this;
    }

    public ImageEdit remove(TopicImage topic) {
        indexes = indexes.withTopic(topic.name(), topics.get(topic.name()), null);
        topics = topics.minus(topic.name());
        topicsById = topicsById.minus(topic.id());
        var key = collisionKey(topic.name());
        if (key != null) {
            namesByCollisionKey = namesByCollisionKey.minus(key);
        }
        configs(new ConfigResource(ConfigResource.Type.TOPIC, topic.name()), Map.of());
        shareGroups = shareGroups.withoutTopic(topic.id());
        transactions = transactions.withoutTopic(topic.id());
        links = links.withoutTopic(topic.name());
        balancer = balancer.withoutTopic(topic.id());
        return this;
    }

    /// Records that a topic was deleted for good, which allows the nodes to delete its records.
    public ImageEdit markDeleted(Uuid topicId) {
        if (FeatureLevel.DELETED_TOPICS.isIn(featureLevel)) {
            deletedTopics = deletedTopics.with(topicId);
        } else {
            localDeletions = localDeletions.with(topicId);
        }
        return this;
    }

    public ImageEdit deletedTopics(DeletedTopics restored) {
        deletedTopics = restored;
        return this;
    }

    /// Deletes a topic in the trash for good.
    public ImageEdit purge(Uuid topicId) {
        return trash(trash.without(topicId)).markDeleted(topicId);
    }

    public ImageEdit trash(TopicTrash changed) {
        trash = changed;
        return this;
    }

    public ImageEdit put(TrashedTopic topic) {
        return trash(trash.with(topic));
    }

    public ImageEdit configs(ConfigResource resource, Map<String, String> overrides) {
        int countBefore = configs.size();
        configs =
                overrides.isEmpty()
                        ? configs.minus(resource)
                        : configs.plus(resource, HashTreePMap.from(overrides));
        indexes = indexes.plusConfigs(resource.type(), configs.size() - countBefore);
        return this;
    }

    public ImageEdit put(GroupImage group) {
        removeGroup(group.groupId());
        groups = groups.plus(group.groupId(), group);
        return this;
    }

    public ImageEdit put(ConsumerGroupImage group) {
        removeGroup(group.groupId());
        consumerGroups = consumerGroups.plus(group.groupId(), group);
        return this;
    }

    public ImageEdit put(StreamsGroupImage group) {
        removeGroup(group.groupId());
        streamsGroups = streamsGroups.plus(group.groupId(), group);
        return this;
    }

    public ImageEdit shareGroups(ShareGroupsImage changed) {
        shareGroups = changed;
        return this;
    }

    /// Returns the share groups including the edits so far.
    public ShareGroupsImage shareGroups() {
        return shareGroups;
    }

    public ImageEdit removeGroup(String id) {
        groups = groups.minus(id);
        consumerGroups = consumerGroups.minus(id);
        streamsGroups = streamsGroups.minus(id);
        shareGroups = shareGroups.withoutGroup(id);
        return this;
    }

    /// Advances the next producer ID past `id`. Does nothing if `id` was already allocated.
    public ImageEdit reserveProducerId(long id) {
        return id < nextProducerId ? this : nextProducerId(id + 1);
    }

    public ImageEdit put(TransactionImage transaction) {
        transactions = transactions.put(transaction);
        return this;
    }

    public ImageEdit put(DecidedTransaction transaction) {
        transactions = transactions.put(transaction);
        return this;
    }

    public ImageEdit changeOutcomes(UnaryOperator<TransactionOutcomes> change) {
        transactions = transactions.with(change.apply(transactions.outcomes()));
        return this;
    }

    public ImageEdit remove(TransactionImage transaction) {
        transactions = transactions.remove(transaction);
        return this;
    }

    /// Removes all transactional IDs and outcomes.
    public ImageEdit removeTransactions() {
        transactions = TransactionsImage.EMPTY;
        return this;
    }

    public ImageEdit put(UserImage user) {
        users = users.plus(user.name(), user);
        return this;
    }

    public ImageEdit removeUser(String name) {
        users = users.minus(name);
        return this;
    }

    public ImageEdit put(TokenImage token) {
        tokens = tokens.plus(token.id(), token);
        return this;
    }

    public ImageEdit removeToken(String id) {
        tokens = tokens.minus(id);
        return this;
    }

    public ImageEdit put(ImportImage progress) {
        kafkaImport = progress;
        return this;
    }

    public ImageEdit put(AclBinding acl) {
        acls = acls.plus(acl);
        return this;
    }

    public ImageEdit remove(AclBinding acl) {
        acls = acls.minus(acl);
        return this;
    }

    public ImageEdit quotas(QuotaEntity entity, PMap<QuotaKey, Double> values) {
        quotas = values.isEmpty() ? quotas.minus(entity) : quotas.plus(entity, values);
        return this;
    }

    public ImageEdit balancer(BalancerImage changed) {
        balancer = changed;
        return this;
    }

    public ImageEdit links(Links changed) {
        links = changed;
        return this;
    }

    public ImageEdit tieredLogs(TieredLogs changed) {
        tieredLogs = changed;
        return this;
    }

    /// Returns the state of tiered storage including the edits so far.
    public TieredLogs tieredLogs() {
        return tieredLogs;
    }

    public ImageEdit backups(Backups changed) {
        backups = changed;
        return this;
    }

    /// Returns the backups including the edits so far.
    public Backups backups() {
        return backups;
    }

    public ImageEdit schemas(SchemasImage changed) {
        schemas = changed;
        return this;
    }

    /// Returns the schemas including the edits so far.
    public SchemasImage schemas() {
        return schemas;
    }

    public ImageEdit rebalances(UnaryOperator<RebalanceLog> change) {
        rebalances = change.apply(rebalances);
        return this;
    }

    public ClusterImage build() {
        var parts =
                new ClusterImage.Parts(
                        clusterId,
                        featureLevel,
                        lastNodeEpoch,
                        firstBrokerEpoch,
                        nextProducerId,
                        nodes,
                        topics,
                        topicsById,
                        namesByCollisionKey,
                        trash,
                        deletedTopics,
                        configs,
                        groups,
                        consumerGroups,
                        streamsGroups,
                        shareGroups,
                        transactions,
                        users,
                        tokens,
                        acls,
                        links,
                        tieredLogs,
                        backups,
                        balancer,
                        quotas,
                        kafkaImport,
                        schemas,
                        rebalances);
        return new ClusterImage(
                parts, indexes, localDeletions, base.appliedIndex(), base.controllerId());
    }
}

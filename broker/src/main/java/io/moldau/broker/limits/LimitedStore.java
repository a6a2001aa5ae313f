package io.moldau.broker.limits;

import io.moldau.broker.config.BrokerConfig;
import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.CommittedOffsets;
import io.moldau.metadata.MetadataCommand;
import io.moldau.metadata.MetadataCommand.AddAccessRule;
import io.moldau.metadata.MetadataCommand.AlterConfigs;
import io.moldau.metadata.MetadataCommand.AlterQuotas;
import io.moldau.metadata.MetadataCommand.AlterUser;
import io.moldau.metadata.MetadataCommand.BeginProducer;
import io.moldau.metadata.MetadataCommand.CreatePartitions;
import io.moldau.metadata.MetadataCommand.CreateTopic;
import io.moldau.metadata.MetadataCommand.IssueToken;
import io.moldau.metadata.MetadataStore;
import io.moldau.metadata.Outcome;
import io.moldau.metadata.TopicImage;
import java.util.EnumMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.internals.Topic;
import org.jspecify.annotations.Nullable;

/// A [MetadataStore] that rejects commands which would create state beyond a limit. Commands that
/// change or delete existing state always pass. Thread-safe.
public final class LimitedStore implements MetadataStore {
    private final MetadataStore store;
    private final Supplier<BrokerConfig> settings;
    private final Map<Limit, Usage> usage = new EnumMap<>(Limit.class);

    /// The use of one limit, including this node's commands in flight. Guarded by the store's lock.
    private static final class Usage {
        private final ToLongFunction<ClusterImage> counter;
        private long used;
        private int inFlight;

        Usage(ToLongFunction<ClusterImage> counter) {
            this.counter = counter;
        }

        /// Recounts from the image only while no command is in flight, because the image may or may
        /// not include such a command.
        long usedIn(ClusterImage image) {
            if (inFlight == 0) {
                used = counter.applyAsLong(image);
            }
            return used;
        }
    }

    public LimitedStore(MetadataStore store, Supplier<BrokerConfig> settings) {
        this.store = store;
        this.settings = settings;
        usage.put(Limit.TOPICS, new Usage(image -> image.topics().size()));
        usage.put(
                Limit.PARTITIONS,
                new Usage(image ->
                        image.topics().stream()
                                .mapToLong(topic -> topic.partitions().size())
                                .sum()));
        usage.put(Limit.TRANSACTIONAL_IDS, new Usage(image -> image.transactions().all().size()));
        usage.put(Limit.ACLS, new Usage(image -> image.accessRules().size()));
        usage.put(Limit.USERS, new Usage(image -> image.users().size()));
        usage.put(Limit.TOKENS, new Usage(image -> image.tokens().size()));
        usage.put(Limit.QUOTAS, new Usage(image -> image.quotas().size()));
        usage.put(
                Limit.CONFIG_RESOURCES,
                new Usage(image ->
                        image.configResources().stream()
                                .filter(LimitedStore::hasArbitraryName)
                                .count()));
    }

    @Override
    public CompletableFuture<Outcome> submit(MetadataCommand command) {
        var created = createdBy(command, store.image());
        if (created.isEmpty()) {
            return store.submit(command);
        }
        var config = settings.get();
        var exceeded = reserve(created, config);
        if (exceeded != null) {
            return CompletableFuture.completedFuture(exceeded.reject(config));
        }
        return store.submit(command)
                .whenComplete((outcome, _) -> release(created, outcome instanceof Outcome.Refused));
    }

    /// Returns the limit that would be exceeded, or null if the amounts were reserved.
    private synchronized @Nullable Limit reserve(Map<Limit, Integer> created, BrokerConfig config) {
        var image = store.image();
        for (var entry : usage.entrySet()) {
            var amount = created.get(entry.getKey());
            if (amount != null
                    && entry.getValue().usedIn(image) + amount > entry.getKey().valueIn(config)) {
                return entry.getKey();
            }
        }
        created.forEach((limit, amount) -> {
            usage.get(limit).used += amount;
            usage.get(limit).inFlight++;
        });
        return null;
    }

    private synchronized void release(Map<Limit, Integer> created, boolean rejected) {
        created.forEach((limit, amount) -> {
            usage.get(limit).used -= rejected ? amount : 0;
            usage.get(limit).inFlight--;
        });
    }

    /// Internal topics are exempt: groups and transactions depend on them.
    private static Map<Limit, Integer> createdBy(MetadataCommand command, ClusterImage image) {
        return switch (command) {
            case CreateTopic create
                    when image.topic(create.name()) == null && !Topic.isInternal(create.name()) ->
                    Map.of(
                            Limit.TOPICS,
                            1,
                            Limit.PARTITIONS,
                            Math.max(create.partitionCount(), create.assignment().size()));
            case CreatePartitions grow -> createdBy(grow, image.topic(grow.topic()));
            case BeginProducer begin
                    when image.transactions().get(begin.transactionalId()) == null ->
                    Map.of(Limit.TRANSACTIONAL_IDS, 1);
            case AddAccessRule(var acl) when !image.accessRules().contains(acl) ->
                    Map.of(Limit.ACLS, 1);
            case AlterUser alter
                    when image.user(alter.name()) == null && !alter.given().isEmpty() ->
                    Map.of(Limit.USERS, 1);
            case IssueToken _ -> Map.of(Limit.TOKENS, 1);
            case AlterQuotas(var entity, var changes)
                    when !image.quotas().containsKey(entity)
                            && changes.stream().anyMatch(change -> change.value() != null) ->
                    Map.of(Limit.QUOTAS, 1);
            case AlterConfigs alter
                    when hasArbitraryName(alter.resource())
                            && image.configs(alter.resource()).isEmpty()
                            && alter.changes().stream()
                                    .anyMatch(change -> change.value() != null) ->
                    Map.of(Limit.CONFIG_RESOURCES, 1);
            default -> Map.of();
        };
    }

    private static Map<Limit, Integer> createdBy(
            CreatePartitions grow, @Nullable TopicImage topic) {
        return topic == null || grow.newTotal() <= topic.partitions().size()
                ? Map.of()
                : Map.of(Limit.PARTITIONS, grow.newTotal() - topic.partitions().size());
    }

    /// The configurations of topics and brokers are bounded by the topics and brokers that exist.
    private static boolean hasArbitraryName(ConfigResource resource) {
        return resource.type() == ConfigResource.Type.GROUP
                || resource.type() == ConfigResource.Type.CLIENT_METRICS;
    }

    @Override
    public ClusterImage image() {
        return store.image();
    }

    @Override
    public CommittedOffsets offsets() {
        return store.offsets();
    }

    @Override
    public CompletableFuture<?> barrier() {
        return store.barrier();
    }

    @Override
    public boolean hasLeader() {
        return store.hasLeader();
    }
}

package io.moldau.broker.limits;

import io.moldau.broker.config.BrokerConfig;
import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.ForwardingStore;
import io.moldau.metadata.MetadataCommand;
import io.moldau.metadata.MetadataCommand.AlterConfigs;
import io.moldau.metadata.MetadataCommand.AlterQuotas;
import io.moldau.metadata.MetadataCommand.AlterUser;
import io.moldau.metadata.MetadataCommand.ChangeLink;
import io.moldau.metadata.MetadataCommand.CreateAcl;
import io.moldau.metadata.MetadataCommand.CreatePartitions;
import io.moldau.metadata.MetadataCommand.CreateTopic;
import io.moldau.metadata.MetadataCommand.InitProducerId;
import io.moldau.metadata.MetadataCommand.IssueToken;
import io.moldau.metadata.MetadataStore;
import io.moldau.metadata.Outcome;
import io.moldau.metadata.Role;
import io.moldau.metadata.TopicImage;
import io.moldau.proto.link.CopiedSchemas;
import io.moldau.proto.registry.SubjectChange;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.internals.Topic;
import org.jspecify.annotations.Nullable;

/// A [MetadataStore] that rejects commands which would create state beyond a limit. Commands that
/// delete state, or change it without enlarging it, always pass. Thread-safe.
public final class LimitedStore extends ForwardingStore {
    private final Supplier<BrokerConfig> settings;
    private final MetadataMemory memory;
    private final Map<ResourceLimit, Usage> usage = new EnumMap<>(ResourceLimit.class);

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

    public LimitedStore(
            MetadataStore store, Supplier<BrokerConfig> settings, MetadataMemory memory) {
        super(store);
        this.memory = memory;
        this.settings = settings;
        StateCounts.IN_IMAGE.forEach((limit, counter) -> usage.put(limit, new Usage(counter)));
    }

    @Override
    public CompletableFuture<Outcome> submit(Role role, MetadataCommand command) {
        var image = store.image();
        var created = createdBy(command, image);
        if (created.isEmpty()) {
            var rejection = memory.admitGrowth(CommandGrowth.ofExistingState(command, image));
            return rejection == null ? store.submit(role, command) : reject(command, rejection);
        }
        var config = settings.get();
        var exceeded = reserve(created, config);
        if (exceeded != null) {
            return reject(command, exceeded.reject(config));
        }
        int partitions = created.getOrDefault(ResourceLimit.PARTITIONS, 0);
        var footprint = CommandGrowth.ofNewState(command, Math.max(0, partitions), image);
        var rejection = memory.reserve(footprint);
        if (rejection != null) {
            release(created, true);
            return reject(command, rejection);
        }
        return store.submit(role, command)
                .whenComplete((outcome, _) -> {
                    boolean rejected = outcome instanceof Outcome.Rejected;
                    release(created, rejected);
                    memory.release(footprint, !rejected);
                });
    }

    private static CompletableFuture<Outcome> reject(
            MetadataCommand command, Outcome.Rejected rejection) {
        return CompletableFuture.completedFuture(RetriableRejections.of(command, rejection));
    }

    @Override
    public LimitCheck newLimitCheck() {
        return new PlannedState();
    }

    /// The state that the commands of a dry run would create.
    private final class PlannedState implements LimitCheck {
        private Map<ResourceLimit, Integer> counts = Map.of();
        private Footprint footprint = Footprint.NONE;

        @Override
        public Outcome.@Nullable Rejected add(MetadataCommand command) {
            var image = store.image();
            var created = createdBy(command, image);
            if (created.isEmpty()) {
                return memory.checkGrowth(CommandGrowth.ofExistingState(command, image));
            }
            var total = new HashMap<>(created);
            counts.forEach((limit, amount) -> total.merge(limit, amount, Integer::sum));
            var config = settings.get();
            var exceeded = findExceeded(total, config);
            if (exceeded != null) {
                return exceeded.reject(config);
            }
            int partitions = created.getOrDefault(ResourceLimit.PARTITIONS, 0);
            var grown =
                    footprint.plus(
                            CommandGrowth.ofNewState(command, Math.max(0, partitions), image));
            var rejection = memory.check(grown);
            if (rejection == null) {
                counts = total;
                footprint = grown;
            }
            return rejection;
        }
    }

    private synchronized @Nullable ResourceLimit findExceeded(
            Map<ResourceLimit, Integer> created, BrokerConfig config) {
        var image = store.image();
        for (var entry : usage.entrySet()) {
            var amount = created.get(entry.getKey());
            if (amount != null
                    && entry.getValue().usedIn(image) + amount > entry.getKey().valueIn(config)) {
                return entry.getKey();
            }
        }
        return null;
    }

    /// Returns the limit that would be exceeded, or null if the amounts were reserved.
    private synchronized @Nullable ResourceLimit reserve(
            Map<ResourceLimit, Integer> created, BrokerConfig config) {
        var exceeded = findExceeded(created, config);
        if (exceeded == null) {
            created.forEach((limit, amount) -> {
                usage.get(limit).used += amount;
                usage.get(limit).inFlight++;
            });
        }
        return exceeded;
    }

    private synchronized void release(Map<ResourceLimit, Integer> created, boolean rejected) {
        created.forEach((limit, amount) -> {
            usage.get(limit).used -= rejected ? amount : 0;
            usage.get(limit).inFlight--;
        });
    }

    /// Internal topics are exempt: groups and transactions depend on them.
    private static Map<ResourceLimit, Integer> createdBy(
            MetadataCommand command, ClusterImage image) {
        return switch (command) {
            case CreateTopic create
                    when image.topic(create.name()) == null && !Topic.isInternal(create.name()) ->
                    newTopic(Math.max(create.partitionCount(), create.assignment().size()));
            case ChangeLink(var change) when change.hasCreateTopic() ->
                    newTopic(change.getCreateTopic().getPartitionCount());
            case ChangeLink(var change) when change.getPair().getSchemas().hasCopy() ->
                    createdBy(change.getPair().getSchemas().getCopy(), image);
            case MetadataCommand.RestoreTopic(var topicId, _)
                    when image.trash().contains(topicId) ->
                    newTopic(image.trash().get(topicId).topic().partitions().size());
            case MetadataCommand.ChangeBackups(var change)
                    when change.getBeginRestore().getTopicsCount() == 1 ->
                    newTopic(change.getBeginRestore().getTopics(0).getPartitionsCount());
            case CreatePartitions grow -> createdBy(grow, image.topic(grow.topic()));
            case InitProducerId begin
                    when image.transactions().get(begin.transactionalId()) == null ->
                    Map.of(ResourceLimit.TRANSACTIONAL_IDS, 1);
            case CreateAcl(var acl) when !image.acls().contains(acl) ->
                    Map.of(ResourceLimit.ACLS, 1);
            case AlterUser alter
                    when image.user(alter.name()) == null && !alter.upsertions().isEmpty() ->
                    Map.of(ResourceLimit.USERS, 1);
            case MetadataCommand.ChangeRegistry(var change) when addsEntry(change.getSubject()) ->
                    Map.of(ResourceLimit.SCHEMA_VERSIONS, 1);
            case MetadataCommand.ChangeRegistry(var change)
                    when !change.getContext().isEmpty()
                            && !image.schemas().contexts().containsKey(change.getContext()) ->
                    Map.of(ResourceLimit.SCHEMA_VERSIONS, 1);
            case IssueToken _ -> Map.of(ResourceLimit.TOKENS, 1);
            case AlterQuotas(var entity, var changes)
                    when !image.quotas().containsKey(entity)
                            && changes.stream().anyMatch(change -> change.value() != null) ->
                    Map.of(ResourceLimit.QUOTAS, 1);
            case AlterConfigs alter
                    when hasArbitraryName(alter.resource())
                            && image.configs(alter.resource()).isEmpty()
                            && alter.changes().stream()
                                    .anyMatch(change -> change.value() != null) ->
                    Map.of(ResourceLimit.CONFIG_RESOURCES, 1);
            default -> Map.of();
        };
    }

    private static Map<ResourceLimit, Integer> createdBy(
            CreatePartitions grow, @Nullable TopicImage topic) {
        return topic == null || grow.newTotal() <= topic.partitions().size()
                ? Map.of()
                : Map.of(ResourceLimit.PARTITIONS, grow.newTotal() - topic.partitions().size());
    }

    /// A copied version may replace the one with its number.
    private static Map<ResourceLimit, Integer> createdBy(CopiedSchemas copy, ClusterImage image) {
        int added = 0;
        for (var edit : copy.getEditsList()) {
            var subject = image.schemas().subject(edit.getSubject());
            var removed = Set.copyOf(edit.getRemovedList());
            added -= removed.size();
            for (var version : edit.getVersionsList()) {
                if (subject.version(version.getNumber()) == null
                        || removed.contains(version.getNumber())) {
                    added++;
                }
            }
        }
        return added > 0 ? Map.of(ResourceLimit.SCHEMA_VERSIONS, added) : Map.of();
    }

    /// A subject that has only settings counts as one version.
    private static boolean addsEntry(SubjectChange change) {
        return change.hasAdd() || (change.getRevision() == 0 && !change.getSubject().isEmpty());
    }

    private static Map<ResourceLimit, Integer> newTopic(int partitions) {
        return Map.of(ResourceLimit.TOPICS, 1, ResourceLimit.PARTITIONS, partitions);
    }

    /// The configurations of topics and brokers are bounded by the topics and brokers that exist.
    private static boolean hasArbitraryName(ConfigResource resource) {
        return resource.type() == ConfigResource.Type.GROUP
                || resource.type() == ConfigResource.Type.CLIENT_METRICS;
    }
}

package io.moldau.broker.limits;

import io.moldau.broker.config.BrokerConfig;
import io.moldau.broker.group.GroupUsage;
import io.moldau.env.Clock;
import io.moldau.env.MemoryAccount;
import io.moldau.env.MemoryUse;
import io.moldau.metadata.HeapSize;
import io.moldau.metadata.MetadataStore;
import io.moldau.metadata.Outcome;
import io.moldau.metadata.streams.StreamsGroupImage;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Checks requests against the limits on groups, members and committed offsets. Members that are in
/// a group, and offsets that replace committed ones, are always admitted. Thread-safe.
///
/// The methods return the rejection, or null if the request is admitted.
final class GroupAdmission {
    /// The objects of a member without its metadata, in the coordinator or in the image.
    private static final int MEMBER_BYTES = 1024;

    /// The heap of a topology for each of its serialized bytes.
    private static final int TOPOLOGY_FACTOR = 3;

    private final MetadataStore store;
    private final Supplier<CompletableFuture<GroupUsage>> usage;
    private final Supplier<BrokerConfig> settings;
    private final MetadataMemory memory;
    private final MemoryAccount account;
    private final SampledCount groups;
    private final SampledCount offsets;
    private final SampledCount members;
    private final SampledCount memberBytes;
    private final SampledCount topologyBytes;
    private CompletableFuture<Void> sampling = CompletableFuture.completedFuture(null);

    GroupAdmission(
            MetadataStore store,
            Supplier<CompletableFuture<GroupUsage>> usage,
            Supplier<BrokerConfig> settings,
            MetadataMemory memory,
            Clock clock) {
        this.store = store;
        this.memory = memory;
        this.account = memory.cluster().account(MemoryUse.GROUP_MEMBERS);
        this.usage = usage;
        this.settings = settings;
        this.groups = new SampledCount(clock);
        this.offsets = new SampledCount(clock);
        this.members = new SampledCount(clock);
        this.memberBytes = new SampledCount(clock);
        this.topologyBytes = new SampledCount(clock);
    }

    /// @param metadataBytes the size of the new member's metadata
    CompletableFuture<Outcome.@Nullable Rejected> admitMember(String groupId, long metadataBytes) {
        var config = settings.get();
        long membersMax = ResourceLimit.MEMBERS.valueIn(config);
        long bytesMax = memberBytesMax(config);
        long bytes = metadataBytes + overheadBytes(config);
        boolean stale = members.isStale(1, membersMax) || memberBytes.isStale(bytes, bytesMax);
        var sampled = stale ? sampleMembers() : CompletableFuture.<Void>completedFuture(null);
        return sampled.thenApply(_ -> {
            if (!members.fits(1, membersMax)) {
                return reject(ResourceLimit.MEMBERS, members, 1, membersMax);
            }
            if (!memberBytes.fits(bytes, bytesMax)) {
                return reject(ResourceLimit.MEMBER_BYTES, memberBytes, bytes, bytesMax);
            }
            var rejection = admitGroup(groupId, config);
            if (rejection == null) {
                rejection = memory.admitGrowth(MEMBER_BYTES + metadataBytes);
            }
            if (rejection == null) {
                members.add(1);
                memberBytes.add(bytes);
            }
            return rejection;
        });
    }

    private long memberBytesMax(BrokerConfig config) {
        long configured = ResourceLimit.MEMBER_BYTES.valueIn(config);
        return configured < 0 ? account.limitBytes() : configured;
    }

    /// A configured limit applies only to the metadata.
    private static long overheadBytes(BrokerConfig config) {
        return ResourceLimit.MEMBER_BYTES.valueIn(config) < 0 ? MEMBER_BYTES : 0;
    }

    /// Admits the growth of a member's metadata.
    CompletableFuture<Outcome.@Nullable Rejected> admitBytes(long bytes) {
        long bytesMax = memberBytesMax(settings.get());
        var sampled =
                memberBytes.isStale(bytes, bytesMax)
                        ? sampleMembers()
                        : CompletableFuture.<Void>completedFuture(null);
        return sampled.thenApply(_ -> {
            if (!memberBytes.fits(bytes, bytesMax)) {
                return reject(ResourceLimit.MEMBER_BYTES, memberBytes, bytes, bytesMax);
            }
            var rejection = memory.admitGrowth(bytes);
            memberBytes.add(rejection == null ? bytes : 0);
            return rejection;
        });
    }

    /// Admits the growth of a streams group's topology or its description. Every node holds those
    /// of all groups, including empty ones. They have their own count, so they never cause the
    /// rejection of a member of another group.
    Outcome.@Nullable Rejected admitTopology(long addedBytes) {
        var config = settings.get();
        long limit = ResourceLimit.MEMBER_BYTES.valueIn(config);
        long bytes = Math.max(0, addedBytes);
        if (limit >= 0 && bytes > 0 && topologyBytes.isStale(bytes, limit)) {
            topologyBytes.update(
                    store.image().streamsGroups().values().stream()
                            .mapToLong(StreamsGroupImage::topologyBytes)
                            .sum());
        }
        if (limit >= 0 && !topologyBytes.fits(bytes, limit)) {
            var rejection = reject(ResourceLimit.MEMBER_BYTES, topologyBytes, bytes, limit);
            return new Outcome.Rejected(
                    rejection.error(),
                    rejection.message()
                            + " It applies to the topologies of all streams groups. Delete unused groups or raise the limit.");
        }
        var rejection = memory.admitGrowth(TOPOLOGY_FACTOR * bytes);
        topologyBytes.add(rejection == null ? bytes : 0);
        return rejection;
    }

    private synchronized CompletableFuture<Void> sampleMembers() {
        if (sampling.isDone()) {
            sampling =
                    usage.get()
                            .thenAccept(sample -> {
                                members.update(sample.members());
                                memberBytes.update(
                                        sample.bytes()
                                                + sample.members() * overheadBytes(settings.get()));
                                account.setUsedBytes(
                                        sample.bytes() + sample.members() * MEMBER_BYTES);
                            });
        }
        return sampling;
    }

    /// @param partitions the number of partitions in the commit
    /// @param uncommitted counts those of them for which the group has no offset; called only near
    ///   the limit
    Outcome.@Nullable Rejected admitCommit(
            String groupId, long partitions, LongSupplier uncommitted) {
        var config = settings.get();
        long limit = ResourceLimit.OFFSETS.valueIn(config);
        if (offsets.isStale(partitions, limit)) {
            offsets.update(store.offsets().count());
        }
        boolean isFirstCommit = !store.offsets().contains(groupId);
        long added = isFirstCommit ? partitions : 0;
        if (!offsets.fits(partitions, limit)) {
            added = uncommitted.getAsLong();
        }
        if (!offsets.fits(added, limit)) {
            return reject(ResourceLimit.OFFSETS, offsets, added, limit);
        }
        var rejection = isFirstCommit ? admitGroup(groupId, config) : null;
        offsets.add(rejection == null ? added : 0);
        return rejection;
    }

    /// The estimate counts a request twice if the client had to retry it. The limit is therefore
    /// reported only once a sample confirms that it is reached.
    private static Outcome.Rejected reject(
            ResourceLimit limit, SampledCount count, long amount, long value) {
        return count.exceedsSample(amount, value) ? limit.reject(value) : MetadataMemory.RECOUNTING;
    }

    private Outcome.@Nullable Rejected admitGroup(String groupId, BrokerConfig config) {
        var image = store.image();
        if (image.hasGroup(groupId) || store.offsets().contains(groupId)) {
            return null;
        }
        long limit = ResourceLimit.GROUPS.valueIn(config);
        if (groups.isStale(1, limit)) {
            groups.update(StateCounts.groups(store));
        }
        if (!groups.fits(1, limit)) {
            return reject(ResourceLimit.GROUPS, groups, 1, limit);
        }
        var rejection = memory.admitNew(MEMBER_BYTES + HeapSize.ofString(groupId));
        groups.add(rejection == null ? 1 : 0);
        return rejection;
    }
}

package io.moldau.broker.limits;

import io.moldau.broker.config.BrokerConfig;
import io.moldau.broker.group.GroupUsage;
import io.moldau.env.Clock;
import io.moldau.metadata.MetadataStore;
import io.moldau.metadata.Outcome;
import io.moldau.metadata.streams.StreamsGroupImage;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// Checks requests against the limits on groups, members and committed offsets. Members that are in
/// a group, and offsets that replace committed ones, are always admitted. Thread-safe.
///
/// The methods return the rejection, or null if the request is admitted.
final class GroupAdmission {
    private static final Outcome.Rejected RECOUNTING =
            new Outcome.Rejected(
                    Errors.COORDINATOR_LOAD_IN_PROGRESS,
                    "A limit on groups is almost reached and is being counted again.");

    private final MetadataStore store;
    private final Supplier<CompletableFuture<GroupUsage>> usage;
    private final Supplier<BrokerConfig> settings;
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
            Clock clock) {
        this.store = store;
        this.usage = usage;
        this.settings = settings;
        this.groups = new SampledCount(clock);
        this.offsets = new SampledCount(clock);
        this.members = new SampledCount(clock);
        this.memberBytes = new SampledCount(clock);
        this.topologyBytes = new SampledCount(clock);
    }

    /// @param bytes the size of the new member's metadata
    CompletableFuture<Outcome.@Nullable Rejected> admitMember(String groupId, long bytes) {
        var config = settings.get();
        long membersMax = ResourceLimit.MEMBERS.valueIn(config);
        long bytesMax = ResourceLimit.MEMBER_BYTES.valueIn(config);
        boolean stale = members.isStale(1, membersMax) || memberBytes.isStale(bytes, bytesMax);
        var sampled = stale ? sampleMembers() : CompletableFuture.<Void>completedFuture(null);
        return sampled.thenApply(_ -> {
            if (!members.fits(1, membersMax)) {
                return reject(ResourceLimit.MEMBERS, members, 1, config);
            }
            if (!memberBytes.fits(bytes, bytesMax)) {
                return reject(ResourceLimit.MEMBER_BYTES, memberBytes, bytes, config);
            }
            if (!admitsGroup(groupId, config)) {
                return reject(ResourceLimit.GROUPS, groups, 1, config);
            }
            members.add(1);
            memberBytes.add(bytes);
            return null;
        });
    }

    /// Admits the growth of a member's metadata.
    CompletableFuture<Outcome.@Nullable Rejected> admitBytes(long bytes) {
        var config = settings.get();
        long bytesMax = ResourceLimit.MEMBER_BYTES.valueIn(config);
        var sampled =
                memberBytes.isStale(bytes, bytesMax)
                        ? sampleMembers()
                        : CompletableFuture.<Void>completedFuture(null);
        return sampled.thenApply(_ -> {
            if (!memberBytes.fits(bytes, bytesMax)) {
                return reject(ResourceLimit.MEMBER_BYTES, memberBytes, bytes, config);
            }
            memberBytes.add(bytes);
            return null;
        });
    }

    /// Admits the growth of a streams group's topology or its description. Every node holds those
    /// of all groups, including empty ones. They have their own count, so they never cause the
    /// rejection of a member of another group.
    Outcome.@Nullable Rejected admitTopology(long addedBytes) {
        var config = settings.get();
        long limit = ResourceLimit.MEMBER_BYTES.valueIn(config);
        long bytes = Math.max(0, addedBytes);
        if (bytes > 0 && topologyBytes.isStale(bytes, limit)) {
            topologyBytes.update(
                    store.image().streamsGroups().values().stream()
                            .mapToLong(StreamsGroupImage::topologyBytes)
                            .sum());
        }
        if (!topologyBytes.fits(bytes, limit)) {
            return reject(ResourceLimit.MEMBER_BYTES, topologyBytes, bytes, config);
        }
        topologyBytes.add(bytes);
        return null;
    }

    private synchronized CompletableFuture<Void> sampleMembers() {
        if (sampling.isDone()) {
            sampling =
                    usage.get()
                            .thenAccept(sample -> {
                                members.update(sample.members());
                                memberBytes.update(sample.bytes());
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
            return reject(ResourceLimit.OFFSETS, offsets, added, config);
        }
        if (isFirstCommit && !admitsGroup(groupId, config)) {
            return reject(ResourceLimit.GROUPS, groups, 1, config);
        }
        offsets.add(added);
        return null;
    }

    /// The estimate counts a request twice if the client had to retry it. The rejection is fatal to
    /// clients, so they get a retriable error until a sample confirms that the limit is reached.
    private static Outcome.Rejected reject(
            ResourceLimit limit, SampledCount count, long amount, BrokerConfig config) {
        return count.exceedsSample(amount, limit.valueIn(config))
                ? limit.reject(config)
                : RECOUNTING;
    }

    private boolean admitsGroup(String groupId, BrokerConfig config) {
        var image = store.image();
        if (image.hasGroup(groupId) || store.offsets().contains(groupId)) {
            return true;
        }
        long limit = ResourceLimit.GROUPS.valueIn(config);
        if (groups.isStale(1, limit)) {
            long offsetsOnly =
                    store.offsets().groups().stream().filter(id -> !image.hasGroup(id)).count();
            groups.update(offsetsOnly + image.groupCount());
        }
        if (!groups.fits(1, limit)) {
            return false;
        }
        groups.add(1);
        return true;
    }
}

package io.moldau.broker.limits;

import io.moldau.broker.config.BrokerConfig;
import io.moldau.broker.config.definition.GroupSettings;
import io.moldau.env.Clock;
import io.moldau.metadata.CommittedOffsets;
import io.moldau.metadata.MetadataCommand.DropExpiredOffsets;
import io.moldau.metadata.MetadataStore;
import io.moldau.metadata.OffsetAndMetadata;
import io.moldau.metadata.Role;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Keeps the [expired offsets][CommittedOffsets#expired()] within the room that other state leaves
/// under the limits on offsets, groups and memory. No request is checked against them, so they
/// cause no rejection. Thread-safe.
@NullMarked
public final class ExpiredOffsetsEvictor {
    private static final Logger LOGGER = LoggerFactory.getLogger(ExpiredOffsetsEvictor.class);

    /// A pass sorts all groups, so at a limit it drops at least one in this many.
    private static final int DROPPED_MIN_DIVISOR = 32;

    private static final int COMMAND_CHARS_MAX = 64 * 1024;

    /// @param exists true if the group is listed, so that it may be about to use these offsets
    private record Candidate(String group, boolean exists, int offsets, long lastCommitMs) {}

    private final MetadataStore store;
    private final Supplier<BrokerConfig> settings;
    private final MetadataMemory memory;
    private final Executor background;
    private final Clock clock;
    private final AtomicBoolean isRunning = new AtomicBoolean();
    private volatile long nextRetentionCheckMs;

    public ExpiredOffsetsEvictor(
            MetadataStore store,
            Supplier<BrokerConfig> settings,
            MetadataMemory memory,
            Executor background,
            Clock clock) {
        this.store = store;
        this.settings = settings;
        this.memory = memory;
        this.background = background;
        this.clock = clock;
    }

    /// Starts a pass in the background, unless one is running. Called on the controller.
    public void tick(Role controller) {
        if (store.offsets().expired().count() > 0 && !isRunning.getAndSet(true)) {
            var _ =
                    CompletableFuture.supplyAsync(this::select, background)
                            .thenCompose(groups -> drop(controller, groups))
                            .whenComplete((_, failure) -> {
                                isRunning.set(false);
                                if (failure != null) {
                                    LOGGER.atDebug()
                                            .setCause(failure)
                                            .log("dropping expired offsets failed");
                                }
                            });
        }
    }

    private List<String> select() {
        var config = settings.get();
        var current = store.offsets();
        var expired = current.expired();
        long count = expired.count();
        long bytes = expired.heapBytes();
        long excessOffsets = current.count() + count - ResourceLimit.OFFSETS.valueIn(config);
        long excessGroups = excessGroups(config);
        boolean isAtLimit = excessOffsets > 0 || excessGroups > 0 || !memory.hasRoomFor(bytes);
        long retainedSinceMs = retainedSinceMs(config);
        if (count == 0 || (!isAtLimit && retainedSinceMs == Long.MIN_VALUE)) {
            return List.of();
        }
        var candidates = candidates(expired);
        int droppedMin = isAtLimit ? candidates.size() / DROPPED_MIN_DIVISOR : 0;
        long bytesPerOffset = Math.ceilDiv(bytes, count);
        var selected = new ArrayList<String>();
        for (var candidate : candidates) {
            if (selected.size() < droppedMin
                    || excessOffsets > 0
                    || excessGroups > 0
                    || !memory.hasRoomFor(bytes)
                    || candidate.lastCommitMs() < retainedSinceMs) {
                selected.add(candidate.group());
                excessOffsets -= candidate.offsets();
                excessGroups -= candidate.exists() ? 0 : 1;
                bytes -= candidate.offsets() * bytesPerOffset;
            }
        }
        return selected;
    }

    /// The exact count visits every group, so it is taken only if an upper bound exceeds the limit.
    private long excessGroups(BrokerConfig config) {
        var offsets = store.offsets();
        long limit = ResourceLimit.GROUPS.valueIn(config);
        if (store.image().groupCount() + offsets.count() + offsets.expired().count() <= limit) {
            return 0;
        }
        long onlyExpired =
                offsets.expired().groups().stream().filter(group -> !exists(group)).count();
        return Math.min(onlyExpired, StateCounts.groups(store) + onlyExpired - limit);
    }

    /// A retention period also applies to the offsets that have expired before it was set.
    ///
    /// @return [Long#MIN_VALUE] if none is set, or if no check is due
    private long retainedSinceMs(BrokerConfig config) {
        var retention = GroupSettings.OFFSETS_RETENTION_MINUTES;
        long nowMs = clock.wallMs();
        if (!config.isSet(retention) || nowMs < nextRetentionCheckMs) {
            return Long.MIN_VALUE;
        }
        nextRetentionCheckMs =
                nowMs + config.getLong(GroupSettings.OFFSETS_RETENTION_CHECK_INTERVAL_MS);
        return nowMs - TimeUnit.MINUTES.toMillis(config.getLong(retention));
    }

    /// Returns the groups in the order in which their expired offsets are dropped.
    private List<Candidate> candidates(CommittedOffsets expired) {
        var candidates = new ArrayList<Candidate>();
        for (var group : expired.groups()) {
            var offsets = expired.all(group).values();
            long lastCommitMs =
                    offsets.stream()
                            .filter(OffsetAndMetadata::wasCommitted)
                            .mapToLong(OffsetAndMetadata::commitTimestampMs)
                            .max()
                            .orElse(exists(group) ? Long.MAX_VALUE : 0);
            candidates.add(new Candidate(group, exists(group), offsets.size(), lastCommitMs));
        }
        candidates.sort(
                Comparator.comparing(Candidate::exists).thenComparingLong(Candidate::lastCommitMs));
        return candidates;
    }

    private boolean exists(String group) {
        return store.image().hasGroup(group) || store.offsets().contains(group);
    }

    /// Submits one command at a time, so that those of clients do not wait for many.
    private CompletableFuture<Void> drop(Role controller, List<String> groups) {
        if (groups.isEmpty()) {
            return CompletableFuture.completedFuture(null);
        }
        int end = 0;
        for (int chars = 0; end < groups.size() && chars < COMMAND_CHARS_MAX; end++) {
            chars += groups.get(end).length() + 1;
        }
        var rest = groups.subList(end, groups.size());
        LOGGER.atInfo()
                .addKeyValue("groups", end)
                .log(
                        "dropping expired offsets: a limit is reached, or offsets.retention.minutes is set");
        return store.submit(controller, new DropExpiredOffsets(List.copyOf(groups.subList(0, end))))
                .thenComposeAsync(_ -> drop(controller, rest), background);
    }
}

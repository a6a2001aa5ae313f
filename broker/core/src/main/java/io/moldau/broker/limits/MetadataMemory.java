package io.moldau.broker.limits;

import io.moldau.broker.config.definition.LimitSettings;
import io.moldau.env.Clock;
import io.moldau.env.MemoryAccount;
import io.moldau.env.MemoryUse;
import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.ImageSize;
import io.moldau.metadata.MetadataStore;
import io.moldau.metadata.NodeMemory;
import io.moldau.metadata.Outcome;
import io.moldau.metadata.PartitionImage;
import java.lang.ref.WeakReference;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// Keeps the quorum's state within the memory of every node. Thread-safe.
///
/// A node needs the *shared* state, which is the image and the committed offsets, and its replicas.
/// The offsets count themselves. The image is measured in the background, and what this node has
/// admitted since is added to it.
///
/// *New* state is rejected if any node would exceed its limit. Existing groups, transactions and
/// configurations may then still *grow* by an eighth of that limit, so that running applications
/// continue.
public final class MetadataMemory {

    static final Outcome.Rejected RECOUNTING =
            new Outcome.Rejected(
                    Errors.COORDINATOR_LOAD_IN_PROGRESS,
                    "A limit is almost reached and is being counted again.");

    /// The interval at which [#tick] must be called.
    public static final long TICK_MS = 1_000;

    private static final int GROWTH_DIVISOR = 8;
    private static final long IDLE_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(10);

    /// The pause after a measurement is at least this many times as long as the measurement.
    private static final int PAUSE_FACTOR = 20;

    /// The node that has the least room, and the shared bytes that it can hold.
    private record Bound(NodeMemory node, long replicaBytes, long sharedBytesMax) {}

    private record Limit(int nodeId, long bytes) {}

    private final MetadataStore store;
    private final ClusterMemory cluster;
    private final MemoryAccount account;
    private final Executor background;
    private final Clock clock;
    private final ImageSize imageSize = new ImageSize();

    /// An upper bound on the growth that the last measurement lacks.
    private final AtomicLong grownBytes = new AtomicLong();

    // Written with the lock of this object.
    private volatile long imageBytes;
    private volatile Bound forNewState;
    private volatile Bound forGrowth;

    // Guarded by this.
    private Footprint measured = Footprint.NONE;
    private Footprint applied = Footprint.NONE; // Since the measurement.
    private Footprint inFlight = Footprint.NONE;
    private WeakReference<ClusterImage.Parts> measuredParts = new WeakReference<>(null);
    private boolean hasMeasured;
    private boolean isMeasuring;
    private long measuredNanos;
    private long pauseNanos;

    /// The shared bytes at the time at which a limit was found to be exceeded.
    private Map<Limit, Long> exceededAt = Map.of();

    public MetadataMemory(
            MetadataStore store, ClusterMemory cluster, Executor background, Clock clock) {
        this.store = store;
        this.cluster = cluster;
        this.account = cluster.account(MemoryUse.METADATA);
        this.background = background;
        this.clock = clock;
        updateBounds();
    }

    public ClusterMemory cluster() {
        return cluster;
    }

    /// Follows changed limits, publishes the usage, and starts a measurement if one is due.
    public void tick() {
        updateBounds();
        measureIfDue();
    }

    /// Returns true if this much new shared state fits. Takes no lock.
    boolean hasRoomFor(long bytes) {
        return sharedBytes() + bytes <= forNewState.sharedBytesMax();
    }

    /// Admits new shared state whose command the caller does not see.
    Outcome.@Nullable Rejected admitNew(long bytes) {
        var footprint = Footprint.shared(bytes);
        var rejection = reserve(footprint);
        if (rejection == null) {
            release(footprint, true);
        }
        return rejection;
    }

    /// Admits new committed offsets. They are counted when they are applied.
    Outcome.@Nullable Rejected admitOffsets(long bytes) {
        return hasRoomFor(bytes) ? null : reject(forNewState, bytes);
    }

    /// Returns null if the new state would be admitted.
    synchronized Outcome.@Nullable Rejected check(Footprint added) {
        var expected = measured.plus(applied).plus(inFlight);
        for (var node : cluster.all()) {
            var bound = bound(node, expected);
            long bytes = added.bytesOn(node.nodeId());
            if (sharedBytes() + bytes > bound.sharedBytesMax()) {
                return reject(bound, bytes);
            }
        }
        return null;
    }

    /// Admits new state. Unless it is rejected, the caller must call [#release].
    synchronized Outcome.@Nullable Rejected reserve(Footprint added) {
        var rejection = check(added);
        if (rejection == null) {
            inFlight = inFlight.plus(added);
            updateBounds();
        }
        return rejection;
    }

    /// Returns null if existing state may grow by this much.
    Outcome.@Nullable Rejected checkGrowth(long bytes) {
        var bound = forGrowth;
        return bytes > 0 && bytes > bound.sharedBytesMax() - sharedBytes()
                ? reject(bound, bytes)
                : null;
    }

    synchronized void release(Footprint added, boolean mayBeApplied) {
        inFlight = inFlight.minus(added);
        applied = mayBeApplied ? applied.plus(added) : applied;
        updateBounds();
    }

    /// Admits the growth of existing state. Takes no lock while there is room.
    Outcome.@Nullable Rejected admitGrowth(long bytes) {
        if (bytes <= 0) {
            return null;
        }
        var bound = forGrowth;
        long room = bound.sharedBytesMax() - sharedBytes();
        if (bytes > room) {
            return reject(bound, bytes);
        }
        if (grownBytes.get() + bytes > room / 2) {
            measureIfDue();
            if (grownBytes.get() + bytes > room) {
                return RECOUNTING; // Much of it may have been released.
            }
        }
        grownBytes.addAndGet(bytes);
        return null;
    }

    private long sharedBytes() {
        return imageBytes + store.offsets().heapBytes();
    }

    private static Bound bound(NodeMemory node, Footprint expected) {
        long replicaBytes = expected.replicaBytesOn(node.nodeId());
        return new Bound(node, replicaBytes, node.metadataLimitBytes() - replicaBytes);
    }

    private synchronized void updateBounds() {
        var expected = measured.plus(applied).plus(inFlight);
        imageBytes = expected.sharedBytes();
        long sharedBytes = sharedBytes();
        var exceeded = new HashMap<Limit, Long>();
        Bound newState = null;
        Bound growth = null;
        for (var node : cluster.all()) {
            var bound = bound(node, expected);
            long base = bound.sharedBytesMax();
            if (sharedBytes > base) {
                // A node that starts or joins above its limit does not stop running applications.
                var limit = new Limit(node.nodeId(), node.metadataLimitBytes());
                base = Math.max(base, exceededAt.getOrDefault(limit, sharedBytes));
                exceeded.put(limit, base);
            }
            long extra =
                    Math.min(node.metadataLimitBytes() / GROWTH_DIVISOR, Long.MAX_VALUE - base);
            newState = tighter(newState, bound);
            growth = tighter(growth, new Bound(node, bound.replicaBytes(), base + extra));
        }
        exceededAt = hasMeasured ? exceeded : Map.of();
        forNewState = newState;
        forGrowth = growth;
        account.setUsedBytes(sharedBytes + expected.replicaBytesOn(cluster.local().nodeId()));
    }

    private static Bound tighter(@Nullable Bound first, Bound second) {
        return first != null && first.sharedBytesMax() <= second.sharedBytesMax() ? first : second;
    }

    @SuppressWarnings("ReferenceEquality") // Images share the parts that did not change.
    private synchronized void measureIfDue() {
        long unmeasuredBytes = applied.sharedBytes() + grownBytes.get();
        long ageNanos = clock.monotonicNanos() - measuredNanos;
        boolean isUrgent =
                2 * sharedBytes() + 4 * unmeasuredBytes
                        > forNewState.sharedBytesMax() - forNewState.replicaBytes();
        boolean isDue =
                (unmeasuredBytes > 0 || measuredParts.get() != store.image().parts())
                        && ageNanos >= Math.max(pauseNanos, isUrgent ? 0 : IDLE_INTERVAL_NANOS);
        if (!isMeasuring && (isDue || !hasMeasured)) {
            isMeasuring = true;
            var included = applied;
            long includedGrowth = grownBytes.get();
            background.execute(() -> measure(included, includedGrowth));
        }
    }

    private void measure(Footprint included, long includedGrowth) {
        long startNanos = clock.monotonicNanos();
        var image = store.image();
        var assignment =
                image.topics().stream()
                        .flatMap(topic -> topic.partitions().stream())
                        .map(PartitionImage::replicas)
                        .toList();
        var footprint = Footprint.of(imageSize.of(image), assignment);
        synchronized (this) {
            measured = footprint;
            measuredParts = new WeakReference<>(image.parts());
            applied = applied.minus(included);
            grownBytes.addAndGet(-includedGrowth);
            measuredNanos = clock.monotonicNanos();
            pauseNanos = Math.min(IDLE_INTERVAL_NANOS, PAUSE_FACTOR * (measuredNanos - startNanos));
            hasMeasured = true;
            isMeasuring = false;
            updateBounds();
        }
    }

    private Outcome.Rejected reject(Bound bound, long addedBytes) {
        var setting = LimitSettings.MAX_METADATA_BYTES_PER_NODE.name();
        var node = bound.node();
        ResourceLimit.logRejection(
                        "rejected request: the memory for metadata is full",
                        setting,
                        node.metadataLimitBytes())
                .addKeyValue("nodeId", node.nodeId())
                .log();
        return new Outcome.Rejected(
                Errors.POLICY_VIOLATION,
                ("Node %s has no memory for %s more bytes of metadata: the cluster's state uses %s bytes and the"
                                + " node's replicas %s, of %s (%s). Delete unused topics, groups or other state, or give the"
                                + " node a larger heap.")
                        .formatted(
                                node.nodeId(),
                                addedBytes,
                                sharedBytes(),
                                bound.replicaBytes(),
                                node.metadataLimitBytes(),
                                setting));
    }
}

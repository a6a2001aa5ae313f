package io.moldau.broker.quota;

import io.moldau.env.Clock;
import io.moldau.env.MemoryAccount;
import io.moldau.env.RateLimit;
import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.HeapSize;
import io.moldau.metadata.ImageListener;
import io.moldau.metadata.QuotaKey;
import java.net.InetAddress;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// The cluster's quota configuration, and the usage of the clients of this node.
///
/// Thread-safe: clients that share a quota may be on different event loops.
public final class ClientQuotas implements ImageListener {
    /// The number of rate limits at which idle ones are evicted. Clients can use arbitrary client
    /// ids.
    private static final int EVICTION_THRESHOLD = 10_000;

    /// The heap of a rate limit and its scope, without the client's names.
    private static final int LIMIT_BYTES = 256;

    private static final ClientQuotas NONE =
            new ClientQuotas(Clock.system(), new QuotaWindows(1, 1, 1, 1));

    private final Clock clock;
    private final QuotaWindows windows;
    private final MemoryAccount account;
    private final Map<QuotaResolver.Scope, RateLimit> limits = new ConcurrentHashMap<>();
    private volatile QuotaResolver resolver = QuotaResolver.NONE;
    private volatile ClusterImage image = ClusterImage.empty();
    private long nextSweepNanos;
    private volatile @Nullable RateLimit brokerConnectionRate;
    private final Map<String, RateLimit> connectionRateByListener = new ConcurrentHashMap<>();

    public ClientQuotas(Clock clock, QuotaWindows windows) {
        this(clock, windows, MemoryAccount.unlimited());
    }

    public ClientQuotas(Clock clock, QuotaWindows windows, MemoryAccount account) {
        this.account = account;
        this.clock = clock;
        this.windows = windows;
        this.nextSweepNanos = clock.monotonicNanos();
    }

    /// Returns a shared instance that has no quotas.
    public static ClientQuotas none() {
        return NONE;
    }

    /// Loads the quotas from the initial metadata image.
    public void start(ClusterImage initialImage) {
        image = initialImage;
        resolver = new QuotaResolver(initialImage.quotas());
    }

    @Override
    @SuppressWarnings("ReferenceEquality") // Images share the parts that did not change.
    public synchronized void onImageChanged(ClusterImage before, ClusterImage after) {
        image = after;
        if (before.quotas() != after.quotas()) {
            resolver = new QuotaResolver(after.quotas());
        }
    }

    /// Returns true if no quota is configured. Callers check this first and skip all quota work if
    /// so.
    public boolean isEmpty() {
        return resolver.isEmpty();
    }

    long nowNanos() {
        return clock.monotonicNanos();
    }

    Clock clock() {
        return clock;
    }

    /// The length of one quota window, which is also the longest throttle time for
    /// `request_percentage`.
    public long windowMs() {
        return windows.sizeMs();
    }

    /// Returns the quotas that apply to a client.
    ///
    /// @param last the previous result for the same connection, which is reused if it is still
    ///   valid
    EffectiveQuotas effectiveQuotas(EffectiveQuotas last, String user, String clientId) {
        var current = resolver;
        return last.matches(current, user, clientId)
                ? last
                : new EffectiveQuotas(
                        current,
                        user,
                        clientId,
                        limit(current.find(QuotaKey.PRODUCER_BYTE_RATE, user, clientId)),
                        limit(current.find(QuotaKey.CONSUMER_BYTE_RATE, user, clientId)),
                        limit(current.find(QuotaKey.REQUEST_PERCENTAGE, user, clientId)),
                        limit(current.find(QuotaKey.CONTROLLER_MUTATION_RATE, user, clientId)));
    }

    /// A quota in use. The user or the client id is empty if all of them share the quota.
    public record TrackedQuota(QuotaKey key, String user, String clientId, RateLimit limit) {}

    /// Returns the quotas that clients have used and that are still configured.
    public Set<TrackedQuota> tracked() {
        var tracked = new HashSet<TrackedQuota>();
        limits.forEach((scope, limit) -> {
            if (scope.owner() instanceof QuotaResolver.ClientKey client) {
                var user = Objects.requireNonNullElse(client.user(), "");
                var clientId = Objects.requireNonNullElse(client.clientId(), "");
                if (scope.equals(resolver.find(scope.key(), user, clientId))) {
                    tracked.add(new TrackedQuota(scope.key(), user, clientId, limit));
                }
            }
        });
        return tracked;
    }

    /// Records a new connection against the `connection_creation_rate` of its IP address, unless
    /// that quota is already exceeded.
    ///
    /// @return 0 if the connection is allowed; otherwise the throttle time in milliseconds
    public long tryRecordIpConnection(InetAddress address) {
        var limit = isEmpty() ? null : limit(resolver.find(address));
        return limit == null ? 0 : limit.tryRecord(1, nowNanos());
    }

    /// Sets the broker-wide limit on new connections per second.
    public void setConnectionCreationRate(int perSecond) {
        brokerConnectionRate =
                perSecond == Integer.MAX_VALUE
                        ? null
                        : new RateLimit(perSecond, windows.burstMs(), nowNanos());
    }

    /// Sets one listener's limit on new connections per second.
    public void setConnectionCreationRate(String listener, int perSecond) {
        if (perSecond == Integer.MAX_VALUE) {
            connectionRateByListener.remove(listener);
        } else {
            connectionRateByListener.put(
                    listener, new RateLimit(perSecond, windows.burstMs(), nowNanos()));
        }
    }

    /// Records an accepted connection against the broker-wide and listener limits.
    ///
    /// @return the time in milliseconds for which the listener should stop accepting connections
    public long recordAcceptedConnection(String listener) {
        return Math.max(
                recordConnection(brokerConnectionRate),
                recordConnection(connectionRateByListener.get(listener)));
    }

    private long recordConnection(@Nullable RateLimit limit) {
        return limit == null ? 0 : limit.record(1, nowNanos());
    }

    private @Nullable RateLimit limit(QuotaResolver.@Nullable Scope scope) {
        if (scope == null) {
            return null;
        }
        if (limits.size() >= EVICTION_THRESHOLD || account.usedBytes() > account.limitBytes() / 2) {
            evictIdleLimits();
        }
        long burstMs =
                scope.key() == QuotaKey.CONTROLLER_MUTATION_RATE
                        ? windows.mutationBurstMs()
                        : windows.burstMs();
        var shared =
                limits.computeIfAbsent(
                        scope,
                        _ ->
                                account.tryReserve(bytesOf(scope))
                                        ? new RateLimit(scope.perSecond(), burstMs, nowNanos())
                                        : null);
        // Without memory, the quota applies to each connection separately.
        return shared == null ? new RateLimit(scope.perSecond(), burstMs, nowNanos()) : shared;
    }

    private static long bytesOf(QuotaResolver.Scope scope) {
        return LIMIT_BYTES
                + (scope.owner() instanceof QuotaResolver.ClientKey client
                        ? HeapSize.ofString(client.user()) + HeapSize.ofString(client.clientId())
                        : 0);
    }

    /// Evicts idle rate limits. It also replaces the [QuotaResolver] instance, so that a connection
    /// that still references an evicted limit resolves its quotas again.
    private synchronized void evictIdleLimits() {
        long now = nowNanos();
        if (now - nextSweepNanos < 0) {
            return;
        }
        // A sweep visits every rate limit, so it must not run for every new client id.
        nextSweepNanos = now + TimeUnit.MILLISECONDS.toNanos(windows.sizeMs());
        boolean hasEvicted = false;
        for (var all = limits.entrySet().iterator(); all.hasNext(); ) {
            var entry = all.next();
            if (entry.getValue().isFull(now)) {
                all.remove();
                account.release(bytesOf(entry.getKey()));
                hasEvicted = true;
            }
        }
        if (hasEvicted) {
            resolver = new QuotaResolver(image.quotas());
        }
    }
}

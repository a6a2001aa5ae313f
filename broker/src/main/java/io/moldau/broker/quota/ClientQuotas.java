package io.moldau.broker.quota;

import io.moldau.env.Clock;
import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.ImageListener;
import io.moldau.metadata.QuotaKey;
import java.net.InetAddress;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// The cluster's quota configuration, and the usage of the clients of this node.
///
/// Thread-safe: clients that share a quota may be on different event loops.
public final class ClientQuotas implements ImageListener {
    /// The number of rate limits at which idle ones are evicted. Clients can use arbitrary client
    /// ids.
    private static final int LIMITS_MAX = 10_000;

    private static final ClientQuotas NONE =
            new ClientQuotas(Clock.system(), new QuotaWindows(1, 1, 1, 1));

    private final Clock clock;
    private final QuotaWindows windows;
    private final Map<QuotaRules.Share, RateLimit> limits = new ConcurrentHashMap<>();
    private volatile QuotaRules rules = QuotaRules.NONE;
    private volatile ClusterImage image = ClusterImage.empty();
    private long nextSweepNanos;
    private volatile @Nullable RateLimit newcomers;
    private final Map<String, RateLimit> newcomersByListener = new ConcurrentHashMap<>();

    public ClientQuotas(Clock clock, QuotaWindows windows) {
        this.clock = clock;
        this.windows = windows;
        this.nextSweepNanos = clock.monotonicNanos();
    }

    /// Returns a shared instance that has no quotas.
    public static ClientQuotas none() {
        return NONE;
    }

    /// Loads the quotas from the initial metadata image.
    public void start(ClusterImage now) {
        image = now;
        rules = new QuotaRules(now.quotas());
    }

    @Override
    @SuppressWarnings("ReferenceEquality") // Images share the parts that did not change.
    public synchronized void published(ClusterImage before, ClusterImage after) {
        image = after;
        if (before.quotas() != after.quotas()) {
            rules = new QuotaRules(after.quotas());
        }
    }

    /// Returns true if no quota is configured. Callers check this first and skip all quota work if
    /// so.
    public boolean isOff() {
        return rules.isEmpty();
    }

    long nowNanos() {
        return clock.monotonicNanos();
    }

    Clock clock() {
        return clock;
    }

    /// The length of one quota window, which is also the longest throttle time for
    /// `request_percentage`.
    long windowMs() {
        return windows.sizeMs();
    }

    /// Returns the quotas that apply to a client.
    ///
    /// @param last the previous result for the same connection, which is reused if it is still
    ///     valid
    Allowance allowance(Allowance last, String user, String clientId) {
        var now = rules;
        return last.isFor(now, user, clientId)
                ? last
                : new Allowance(
                        now,
                        user,
                        clientId,
                        limit(now.find(QuotaKey.PRODUCER_BYTE_RATE, user, clientId)),
                        limit(now.find(QuotaKey.CONSUMER_BYTE_RATE, user, clientId)),
                        limit(now.find(QuotaKey.REQUEST_PERCENTAGE, user, clientId)),
                        limit(now.find(QuotaKey.CONTROLLER_MUTATION_RATE, user, clientId)));
    }

    /// Records a new connection against the `connection_creation_rate` of its IP address, unless
    /// that quota is already exceeded.
    ///
    /// @return 0 if the connection is allowed; otherwise the throttle time in milliseconds
    public long connect(InetAddress address) {
        var limit = isOff() ? null : limit(rules.find(address));
        return limit == null ? 0 : limit.tryUse(1, nowNanos());
    }

    /// Sets the broker-wide limit on new connections per second.
    public void limitNewcomers(int perSecond) {
        newcomers =
                perSecond == Integer.MAX_VALUE
                        ? null
                        : new RateLimit(perSecond, windows.savedMs(), nowNanos());
    }

    /// Sets one listener's limit on new connections per second.
    public void limitNewcomers(String listener, int perSecond) {
        if (perSecond == Integer.MAX_VALUE) {
            newcomersByListener.remove(listener);
        } else {
            newcomersByListener.put(
                    listener, new RateLimit(perSecond, windows.savedMs(), nowNanos()));
        }
    }

    /// Records an accepted connection against the broker-wide and listener limits.
    ///
    /// @return the time in milliseconds for which the listener should stop accepting connections
    public long letIn(String listener) {
        return Math.max(use(newcomers), use(newcomersByListener.get(listener)));
    }

    private long use(@Nullable RateLimit limit) {
        return limit == null ? 0 : limit.use(1, nowNanos());
    }

    private @Nullable RateLimit limit(QuotaRules.@Nullable Share share) {
        if (share == null) {
            return null;
        }
        if (limits.size() >= LIMITS_MAX) {
            forgetRested();
        }
        long savedMs =
                share.key() == QuotaKey.CONTROLLER_MUTATION_RATE
                        ? windows.savedMutationsMs()
                        : windows.savedMs();
        return limits.computeIfAbsent(
                share, _ -> new RateLimit(share.perSecond(), savedMs, nowNanos()));
    }

    /// Evicts idle rate limits. It also replaces the [QuotaRules] instance, so that a connection
    /// that still references an evicted limit resolves its quotas again.
    private synchronized void forgetRested() {
        long now = nowNanos();
        if (now - nextSweepNanos < 0) {
            return;
        }
        // A sweep visits every rate limit, so it must not run for every new client id.
        nextSweepNanos = now + TimeUnit.MILLISECONDS.toNanos(windows.sizeMs());
        if (limits.values().removeIf(limit -> limit.isRested(now))) {
            rules = new QuotaRules(image.quotas());
        }
    }
}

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

/// The quotas of the cluster, and what clients of this node have used of them.
///
/// Thread-safe: clients that share a quota may be on different event loops.
public final class ClientQuotas implements ImageListener {
    /// Counters that are kept at least; clients make up as many ids as they like.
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

    /// Nobody has a quota, for ever.
    public static ClientQuotas none() {
        return NONE;
    }

    /// Begins with what the cluster has.
    public void start(ClusterImage now) {
        image = now;
        rules = new QuotaRules(now.quotas());
    }

    @Override
    @SuppressWarnings("ReferenceEquality") // What no command changed is shared, not copied.
    public synchronized void published(ClusterImage before, ClusterImage after) {
        image = after;
        if (before.quotas() != after.quotas()) {
            rules = new QuotaRules(after.quotas());
        }
    }

    /// Whether nobody has a quota. To be asked first, since nothing else costs anything then.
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

    /// What a client may use.
    ///
    /// @param last what the same connection had before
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

    /// Asks to let a new connection in.
    ///
    /// @return 0 if it may come in, else how many milliseconds its address has to wait
    public long connect(InetAddress address) {
        var limit = isOff() ? null : limit(rules.find(address));
        return limit == null ? 0 : limit.tryUse(1, nowNanos());
    }

    /// How many new connections all clients together may have in a second.
    public void limitNewcomers(int perSecond) {
        newcomers =
                perSecond == Integer.MAX_VALUE
                        ? null
                        : new RateLimit(perSecond, windows.savedMs(), nowNanos());
    }

    /// How many of them may come to one listener.
    public void limitNewcomers(String listener, int perSecond) {
        if (perSecond == Integer.MAX_VALUE) {
            newcomersByListener.remove(listener);
        } else {
            newcomersByListener.put(
                    listener, new RateLimit(perSecond, windows.savedMs(), nowNanos()));
        }
    }

    /// A new connection was let in.
    ///
    /// @return for how many milliseconds no other should be, on the same listener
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

    /// Whoever still holds one that is forgotten looks again, since the rules are others.
    private synchronized void forgetRested() {
        long now = nowNanos();
        if (now - nextSweepNanos < 0) {
            return;
        }
        // A sweep visits every counter, so it must not run for every new client id.
        nextSweepNanos = now + TimeUnit.MILLISECONDS.toNanos(windows.sizeMs());
        if (limits.values().removeIf(limit -> limit.isRested(now))) {
            rules = new QuotaRules(image.quotas());
        }
    }
}

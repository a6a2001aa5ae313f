package io.moldau.broker.quota;

import io.moldau.broker.shard.WorkTime;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.jspecify.annotations.Nullable;

/// The quota usage of one connection's client. Runs on the connection's event loop.
public final class ClientUse {
    /// `request_percentage` counts percent of one thread.
    private static final double NANOS_PER_PERCENT = 1e7;

    /// A third of the clients' default `request.timeout.ms`.
    private static final long FIRST_PRODUCE_DELAY_MS_MAX = 10_000;

    private final ClientQuotas quotas;
    private final WorkTime time = new WorkTime();
    private Allowance allowance = Allowance.NONE;
    private FetchQuota fetchQuota = FetchQuota.UNLIMITED;
    private MutationQuota mutationQuota = MutationQuota.UNLIMITED;

    /// Whether the connection has been checked against usage that preceded it; see [#begin].
    private boolean timeChecked;

    private boolean produceChecked;

    public ClientUse(ClientQuotas quotas) {
        this.quotas = quotas;
    }

    /// Returns the counter for thread time; null if the client has no `request_percentage`.
    public @Nullable WorkTime time() {
        return allowance.threadTime() == null ? null : time;
    }

    public FetchQuota fetchQuota() {
        return fetchQuota;
    }

    /// Returns the quota of the request that began last.
    public MutationQuota mutationQuota() {
        return mutationQuota;
    }

    /// Resolves the quotas of a request.
    ///
    /// A client that reconnects would escape the throttle time of its last response. If the quota
    /// is already exceeded, the connection's first request that counts against it is therefore
    /// delayed. The client does not know about this delay, so it is bounded to stay below request
    /// timeouts.
    ///
    /// @return 0, or the milliseconds after which this must be called again for the same request
    public long begin(String user, String clientId, ApiMessage request, short version) {
        resolve(quotas.isOff() ? Allowance.NONE : quotas.allowance(allowance, user, clientId));
        mutationQuota = MutationQuota.of(allowance.mutations(), quotas.clock(), request, version);

        long delayMs = 0;
        if (!timeChecked && allowance.threadTime() != null) {
            timeChecked = true;
            delayMs =
                    Math.min(allowance.threadTime().pauseMs(quotas.nowNanos()), quotas.windowMs());
        }
        if (!produceChecked
                && allowance.produced() != null
                && request instanceof ProduceRequestData) {
            produceChecked = true;
            long owedMs = allowance.produced().pauseMs(quotas.nowNanos());
            delayMs = Math.max(delayMs, Math.min(owedMs, FIRST_PRODUCE_DELAY_MS_MAX));
        }
        return delayMs;
    }

    @SuppressWarnings("ReferenceEquality") // Clients that share a quota share its instance.
    private void resolve(Allowance current) {
        if (current.consumed() != allowance.consumed()) {
            fetchQuota = new FetchQuota(current.consumed(), quotas.clock(), quotas.windowMs());
        }
        timeChecked &= current.threadTime() == allowance.threadTime();
        produceChecked &= current.produced() == allowance.produced();
        allowance = current;
    }

    /// Returns true if `producer_byte_rate` covers the given bytes without throttling.
    public boolean coversProduce(long bytes) {
        return allowance.produced() == null
                || allowance.produced().available(quotas.nowNanos()) >= (double) bytes;
    }

    /// Records a completed request.
    ///
    /// @return the throttle time in milliseconds
    public long end(ApiMessage request, int requestBytes) {
        var allowed = allowance;
        if (allowed.rules().isEmpty()) {
            return 0;
        }
        long now = quotas.nowNanos();
        long pauseMs =
                switch (request) {
                    case ProduceRequestData _ ->
                            allowed.produced() == null
                                    ? 0
                                    : allowed.produced().use(requestBytes, now);
                    case FetchRequestData _ -> fetchQuota.onResponse();
                    // Topics that exist must stay reachable while auto-creation is over the quota.
                    case MetadataRequestData _ -> 0;
                    default -> mutationQuota.throttleMs();
                };
        if (allowed.threadTime() != null) {
            long owedMs = allowed.threadTime().use(time.takeNanos() / NANOS_PER_PERCENT, now);
            pauseMs = Math.max(pauseMs, Math.min(owedMs, quotas.windowMs()));
        }
        return pauseMs;
    }
}

package io.moldau.broker.quota;

import io.moldau.broker.shard.WorkTime;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ShareFetchRequestData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.jspecify.annotations.Nullable;

/// The quota usage of one connection's client. Runs on the connection's event loop.
public final class ClientQuotaUsage {
    /// `request_percentage` counts percent of one thread.
    private static final double NANOS_PER_PERCENT = 1e7;

    /// A third of the clients' default `request.timeout.ms`.
    private static final long FIRST_PRODUCE_DELAY_MS_MAX = 10_000;

    private final ClientQuotas quotas;
    private final WorkTime time;
    private EffectiveQuotas effectiveQuotas = EffectiveQuotas.NONE;
    private FetchQuota fetchQuota = FetchQuota.UNLIMITED;
    private MutationQuota mutationQuota = MutationQuota.UNLIMITED;

    /// Whether the connection has been checked against usage that preceded it; see [#begin].
    private boolean timeChecked;

    private boolean produceChecked;

    public ClientQuotaUsage(ClientQuotas quotas) {
        this(quotas, new WorkTime());
    }

    /// @param time may also count the time of requests that have no quota
    public ClientQuotaUsage(ClientQuotas quotas, WorkTime time) {
        this.quotas = quotas;
        this.time = time;
    }

    /// Returns the counter for thread time; null if the client has no `request_percentage`.
    public @Nullable WorkTime time() {
        return effectiveQuotas.requestPercentage() == null ? null : time;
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
        resolve(
                quotas.isEmpty()
                        ? EffectiveQuotas.NONE
                        : quotas.effectiveQuotas(effectiveQuotas, user, clientId));
        mutationQuota =
                MutationQuota.of(effectiveQuotas.mutationRate(), quotas.clock(), request, version);

        long delayMs = 0;
        if (!timeChecked && effectiveQuotas.requestPercentage() != null) {
            timeChecked = true;
            delayMs =
                    Math.min(
                            effectiveQuotas.requestPercentage().throttleMs(quotas.nowNanos()),
                            quotas.windowMs());
        }
        if (!produceChecked
                && effectiveQuotas.producerByteRate() != null
                && request instanceof ProduceRequestData) {
            produceChecked = true;
            long quotaThrottleMs = effectiveQuotas.producerByteRate().throttleMs(quotas.nowNanos());
            delayMs = Math.max(delayMs, Math.min(quotaThrottleMs, FIRST_PRODUCE_DELAY_MS_MAX));
        }
        return delayMs;
    }

    @SuppressWarnings("ReferenceEquality") // Clients that share a quota share its instance.
    private void resolve(EffectiveQuotas current) {
        if (current.consumerByteRate() != effectiveQuotas.consumerByteRate()) {
            fetchQuota =
                    new FetchQuota(current.consumerByteRate(), quotas.clock(), quotas.windowMs());
        }
        if (effectiveQuotas.requestPercentage() == null && current.requestPercentage() != null) {
            var _ = time.takeNanos(); // It precedes the quota.
        }
        timeChecked &= current.requestPercentage() == effectiveQuotas.requestPercentage();
        produceChecked &= current.producerByteRate() == effectiveQuotas.producerByteRate();
        effectiveQuotas = current;
    }

    /// Returns true if `producer_byte_rate` covers the given bytes without throttling.
    public boolean coversProduce(long bytes) {
        return effectiveQuotas.producerByteRate() == null
                || effectiveQuotas.producerByteRate().available(quotas.nowNanos())
                        >= (double) bytes;
    }

    /// Records a completed request.
    ///
    /// @return the throttle time in milliseconds
    public long end(ApiMessage request, int requestBytes) {
        var effective = effectiveQuotas;
        if (effective.resolver().isEmpty()) {
            return 0;
        }
        long now = quotas.nowNanos();
        long throttleMs =
                switch (request) {
                    case ProduceRequestData _ ->
                            effective.producerByteRate() == null
                                    ? 0
                                    : effective.producerByteRate().record(requestBytes, now);
                    case FetchRequestData _, ShareFetchRequestData _ -> fetchQuota.onResponse();
                    // Topics that exist must stay reachable while auto-creation is over the quota.
                    case MetadataRequestData _ -> 0;
                    default -> mutationQuota.throttleMs();
                };
        if (effective.requestPercentage() != null) {
            long quotaThrottleMs =
                    effective.requestPercentage().record(time.takeNanos() / NANOS_PER_PERCENT, now);
            throttleMs = Math.max(throttleMs, Math.min(quotaThrottleMs, quotas.windowMs()));
        }
        return throttleMs;
    }
}

package io.moldau.chaos.fault;

import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.Set;
import org.apache.kafka.common.protocol.ApiKeys;
import org.jspecify.annotations.NullMarked;

/// Delays some requests of the producers that keep their epoch, and breaks their connections. The
/// requests arrive when the producers are in the middle of later transactions.
@NullMarked
final class LateRequestInjector {
    private static final Set<ApiKeys> TRANSACTIONAL =
            Set.of(
                    ApiKeys.ADD_PARTITIONS_TO_TXN,
                    ApiKeys.ADD_OFFSETS_TO_TXN,
                    ApiKeys.PRODUCE,
                    ApiKeys.TXN_OFFSET_COMMIT);

    private static final double END_PROBABILITY = 0.4;
    private static final double OTHER_PROBABILITY = 0.05;

    /// The time in which the clients reconnect and reach a point at which they are held.
    private static final long COLLECT_MS = 2_000;

    private static final Duration RESPONSE_TIMEOUT = Duration.ofMillis(500);

    private LateRequestInjector() {}

    static void inject(ActiveFault fault) throws InterruptedException {
        var context = fault.context();
        var relay = context.requests().relay();
        if (!relay.isUsed()) {
            throw new FaultSkippedException("no producer keeps its epoch and connects without TLS");
        }
        fault.start("producers that keep their epoch");
        var random = new Random(fault.random().nextLong());
        relay.delay(api -> random.nextDouble() < probabilityOf(api));
        List<String> delivered = List.of();
        try {
            context.sleep(fault.planned().durationMs());
        } finally {
            relay.delay(_ -> false);
            try (var _ = context.requests().holdTransactions()) {
                context.sleep(COLLECT_MS);
                delivered = relay.deliver(RESPONSE_TIMEOUT);
            }
        }
        fault.addDetail(delivered.isEmpty() ? "no request" : String.join(", ", delivered));
    }

    private static double probabilityOf(ApiKeys api) {
        if (api == ApiKeys.END_TXN) {
            return END_PROBABILITY;
        }
        return TRANSACTIONAL.contains(api) ? OTHER_PROBABILITY : 0;
    }
}

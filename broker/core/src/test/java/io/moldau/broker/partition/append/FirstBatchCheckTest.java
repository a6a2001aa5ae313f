package io.moldau.broker.partition.append;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.env.Clock;
import io.moldau.metadata.ProducerEpoch;
import java.util.Random;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The model is a producer that sends its unacknowledged batches in order, from the oldest one.
class FirstBatchCheckTest {
    private static final int SEEDS = 2_000;
    private static final int IN_FLIGHT_MAX = 5;

    /// One attempt may follow a late request, one replaces it, and one confirms the oldest batch.
    private static final int ATTEMPTS_MAX = 3;

    private static final class Model {
        final Random random;
        final boolean isTransactional;
        final boolean isLogEmpty;
        final ProducerEpoch producer = new ProducerEpoch(7, (short) 1);
        final int oldest;
        FirstBatchCheck check = new FirstBatchCheck(Clock.system());

        /// The sequence of the producer's first batch in the log, or -1.
        int first = -1;

        Model(int seed, boolean isTransactional) {
            this.random = new Random(seed * 0x9E3779B97F4A7C15L);
            this.isTransactional = isTransactional;
            this.isLogEmpty = random.nextBoolean();
            this.oldest = random.nextBoolean() ? 0 : 10;
        }

        /// Sends the batches from `from` on. The partition rejects each with `failureRate`.
        void attempt(int from, double failureRate) {
            int end = from + 1 + random.nextInt(IN_FLIGHT_MAX);
            for (int sequence = from; sequence < end && first < 0; sequence++) {
                if (random.nextDouble() < failureRate) {
                    check.onRejected(producer, sequence, false);
                } else if (passes(sequence)) {
                    first = sequence;
                }
            }
        }

        boolean passes(int sequence) {
            return isTransactional
                    ? !check.overtakes(producer, sequence)
                    : !check.requiresRetry(producer, sequence, isLogEmpty);
        }

        void disturb() {
            switch (random.nextInt(4)) {
                case 0 -> check.onRejected(new ProducerEpoch(7, (short) 0), 3, false);
                case 1 -> check.onRejected(new ProducerEpoch(8, (short) 1), 3, false);
                case 2 -> check.forget(new ProducerEpoch(8, (short) 1));
                default -> {
                    var successor = new FirstBatchCheck(Clock.system());
                    successor.inherit(check);
                    check = successor;
                }
            }
        }

        void retryWithoutFailures() {
            for (int i = 0; i < ATTEMPTS_MAX; i++) {
                attempt(oldest, 0);
            }
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aProducerStartsWithItsOldestBatchWhicheverAreRejected(boolean isTransactional) {
        for (int seed = 0; seed < SEEDS; seed++) {
            var model = new Model(seed, isTransactional);
            if (!isTransactional && model.isLogEmpty && model.random.nextBoolean()) {
                // The oldest batch arrived before this node led the partition.
                model.attempt(model.oldest + 1, 0.5);
            }
            for (int i = model.random.nextInt(6); i > 0; i--) {
                model.disturb();
                model.attempt(model.oldest, 0.6);
            }

            model.retryWithoutFailures();

            assertThat(model.first).as("seed %s", seed).isEqualTo(model.oldest);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 3, 9})
    void anIdempotentProducerGetsPastABatchThatItNeverRetries(int late) {
        for (int seed = 0; seed < SEEDS; seed++) {
            var model = new Model(seed, false);
            model.attempt(model.oldest, 1);
            model.check.onRejected(model.producer, late, false);

            model.retryWithoutFailures();

            assertThat(model.first).as("seed %s", seed).isEqualTo(model.oldest);
        }
    }
}

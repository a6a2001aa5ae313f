package io.moldau.chaos.store;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.testing.TestClients;
import java.util.Arrays;
import java.util.Map;
import java.util.Random;
import java.util.function.IntConsumer;
import org.apache.kafka.clients.producer.ProducerRecord;

/// Records whose key is a number, from which their partition, their value and the outcome of their
/// transaction follow. Each transaction writes to every partition, and every fourth is aborted.
///
/// @param count the number of transactions
record NumberedTransactions(String topic, int count) {
    static final int PARTITIONS = 4;
    static final int VALUE_BYTES = 4_000;
    static final int RECORDS_PER_TRANSACTION = 500;
    static final int TRANSACTION_BYTES = RECORDS_PER_TRANSACTION * VALUE_BYTES;
    private static final int ABORT_EVERY = 4;
    private static final int DISTINCT_VALUES = 65_521;
    private static final byte[] NOISE = new byte[DISTINCT_VALUES + VALUE_BYTES];

    static {
        new Random(1).nextBytes(NOISE);
    }

    private static boolean isAborted(long transaction) {
        return transaction % ABORT_EVERY == 1;
    }

    private static byte[] valueOf(long number) {
        int from = (int) (number % DISTINCT_VALUES);
        return Arrays.copyOfRange(NOISE, from, from + VALUE_BYTES);
    }

    /// @param inTransaction is called with the number of each transaction, when half of its records
    ///   are sent
    void produce(String bootstrap, IntConsumer inTransaction) {
        try (var producer =
                TestClients.of(bootstrap)
                        .with(
                                Map.of(
                                        "transactional.id",
                                        topic,
                                        "transaction.timeout.ms",
                                        300_000,
                                        "batch.size",
                                        128 << 10,
                                        "retry.backoff.ms",
                                        20,
                                        "reconnect.backoff.max.ms",
                                        100))
                        .bytesProducer()) {
            producer.initTransactions();
            long number = 0;
            for (int transaction = 0; transaction < count; transaction++) {
                producer.beginTransaction();
                for (int i = 0; i < RECORDS_PER_TRANSACTION; i++) {
                    if (i == RECORDS_PER_TRANSACTION / 2) {
                        inTransaction.accept(transaction);
                    }
                    var _ = producer.send(recordOf(number++)); // The commit reports any failure.
                }
                if (isAborted(transaction)) {
                    producer.flush();
                    producer.abortTransaction();
                } else {
                    producer.commitTransaction();
                }
            }
        }
    }

    private ProducerRecord<byte[], byte[]> recordOf(long number) {
        var key = Long.toString(number).getBytes(US_ASCII);
        return new ProducerRecord<>(topic, (int) (number % PARTITIONS), key, valueOf(number));
    }

    /// Checks that a reader receives exactly the committed records, in each partition's order.
    final class Check {
        private final long[] expected = new long[PARTITIONS];
        private long records;

        private Check() {
            Arrays.setAll(expected, partition -> partition);
        }

        void onRecord(int partition, long number) {
            if (number != expected[partition]) {
                throw new AssertionError(
                        "partition %s returned record %s instead of %s"
                                .formatted(partition, number, expected[partition]));
            }
            records++;
            do {
                expected[partition] += PARTITIONS;
            } while (isAborted(expected[partition] / RECORDS_PER_TRANSACTION));
        }

        void onRecord(int partition, byte[] key, byte[] value) {
            long number = Long.parseLong(new String(key, US_ASCII));
            onRecord(partition, number);
            if (!Arrays.equals(value, valueOf(number))) {
                throw new AssertionError("record %s has another value".formatted(number));
            }
        }

        boolean isComplete() {
            return Arrays.stream(expected).allMatch(n -> n / RECORDS_PER_TRANSACTION >= count);
        }

        /// @return the number of records
        long requireComplete() {
            assertThat(isComplete()).as("next records: %s", Arrays.toString(expected)).isTrue();
            return records;
        }
    }

    Check newCheck() {
        return new Check();
    }
}

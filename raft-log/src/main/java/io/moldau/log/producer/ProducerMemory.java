package io.moldau.log.producer;

import io.moldau.env.MemoryAccount;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/// Where logs count the memory of their producer state, and who decides whether it may grow.
public record ProducerMemory(MemoryAccount account, Admission admission) {

    /// Decides on the first batch that a partition's leader receives from a producer ID. Known
    /// producers, markers and replicated batches are never rejected. Called on shard threads.
    public interface Admission {
        /// Returns the reason for the rejection, or null.
        ///
        /// @param knownProducers the number of producers that the partition has
        @Nullable String rejectNewProducer(TopicPartition partition, int knownProducers);
    }

    public static ProducerMemory unlimited() {
        return new ProducerMemory(MemoryAccount.unlimited(), (_, _) -> null);
    }

    /// One log's part of the account. Thread-safe, because another thread may release a log whose
    /// shard hangs.
    public static final class Charge {
        private final MemoryAccount account;
        private long chargedBytes;
        private boolean closed;

        public Charge(MemoryAccount account) {
            this.account = account;
        }

        public synchronized void set(long bytes) {
            if (!closed) {
                account.reserve(bytes - chargedBytes);
                chargedBytes = bytes;
            }
        }

        boolean isMemoryScarce() {
            return account.usedBytes() > account.limitBytes() / 4;
        }

        public synchronized void close() {
            set(0);
            closed = true;
        }
    }
}

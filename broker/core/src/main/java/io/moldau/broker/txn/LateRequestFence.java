package io.moldau.broker.txn;

import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.CoordinatorPartition;
import io.moldau.metadata.MetadataCommand.TxnOffsetCommit;
import io.moldau.metadata.ProducerEpoch;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Keeps a delayed request of a producer that keeps its epoch out of the producer's later
/// transactions (KAFKA-17754). Such a request does not name its transaction, but it is always on a
/// connection that the client has given up.
///
/// - If the client has repeated the request at this node, it has used a newer connection. The older
///   one is closed.
/// - Otherwise it has repeated the request at another coordinator, or has aborted the transaction.
///   Both end a [Period]. In the next one, a request is admitted only after the client has answered
///   a retriable error by repeating it on the same connection. A client that is not known to retry
///   is exempt.
///
/// Thread-safe.
@NullMarked
final class LateRequestFence {
    private static final Logger LOGGER = LoggerFactory.getLogger(LateRequestFence.class);

    /// A producer whose entry was dropped has to repeat one request.
    private static final int ENTRIES_MAX = 20_000;

    private static final int REJECTED_PARTS_MAX = 32;

    /// Clients use separate connections to the same node for these.
    private enum Destination {
        TRANSACTION_COORDINATOR,
        GROUP_COORDINATOR,
        LEADER
    }

    /// @param partition the partition of `__consumer_offsets`, for a group coordinator
    private record Key(ProducerEpoch producer, Destination destination, int partition) {}

    /// A time in which a client can only have continued by repeating its request at this node.
    private record Period(int roleEpoch, int aborts) {}

    /// In the order of their last use.
    private final LinkedHashMap<Key, Entry> entries = new LinkedHashMap<>(16, 0.75f, true);

    /// Runs `submit` if the request is admitted, and otherwise `reject`. No other request of the
    /// producer is admitted meanwhile, so a retry cannot overtake the request.
    <T> T atTransactionCoordinator(
            ClusterImage image,
            int roleEpoch,
            String transactionalId,
            ProducerEpoch producer,
            ProducerRequest request,
            Supplier<T> submit,
            Supplier<T> reject) {
        if (isRejectedByQuorum(transactionalId, producer, image)) {
            return submit.get();
        }
        var entry = entryOf(new Key(producer, Destination.TRANSACTION_COORDINATOR, 0));
        synchronized (entry) {
            return entry.admits(request, new Period(roleEpoch, 0), isFirst(producer, image))
                    ? submit.get()
                    : reject.get();
        }
    }

    /// The caller must submit the admitted commits of a group in order. The quorum rejects one
    /// whose period has ended.
    boolean admitsOffsets(ClusterImage image, TxnOffsetCommit commit, ProducerRequest request) {
        var role = commit.coordinator();
        var producer = commit.producer();
        int partition =
                CoordinatorPartition.of(role.groupId(), image)
                        .map(CoordinatorPartition::partition)
                        .orElse(0);
        var period = new Period(role.epoch(), commit.aborts());
        // The image may lack the end of the first transaction, whose offsets another node has
        // taken.
        boolean isFirst = role.epoch() <= 0 && isFirst(producer, image);
        return isRejectedByQuorum(commit.transactionalId(), producer, image)
                || entryOf(new Key(producer, Destination.GROUP_COORDINATOR, partition))
                        .admits(request, period, isFirst);
    }

    /// Until the first abort, a late batch is a copy of one in the log, which its sequence reveals.
    /// After an abort, librdkafka uses the sequences of unacknowledged batches again.
    boolean admitsBatches(ProducerEpoch producer, int aborts, ProducerRequest request) {
        return aborts == 0
                || entryOf(new Key(producer, Destination.LEADER, 0))
                        .admits(request, new Period(0, aborts), false);
    }

    private static boolean isRejectedByQuorum(
            String transactionalId, ProducerEpoch producer, ClusterImage image) {
        var current = image.transactions().byProducerId(producer.producerId());
        return current != null
                && (current.producer().epoch() > producer.epoch()
                        || !current.transactionalId().equals(transactionalId));
    }

    /// Returns true if the producer has ended no transaction in its epoch.
    private static boolean isFirst(ProducerEpoch producer, ClusterImage image) {
        var current = image.transactions().byProducerId(producer.producerId());
        return current == null || !current.producer().equals(producer) || current.isFirstOfEpoch();
    }

    private synchronized Entry entryOf(Key key) {
        var entry = entries.computeIfAbsent(key, Entry::new);
        if (entries.size() > ENTRIES_MAX) {
            entries.pollFirstEntry();
        }
        return entry;
    }

    private static final class Entry {
        private final Key key;
        private long newestConnection = Long.MIN_VALUE;
        private @Nullable Period period;

        /// Null once the client is known to have used the newest connection, or an older one, in
        /// this period.
        private @Nullable RejectedParts rejected;

        Entry(Key key) {
            this.key = key;
        }

        /// @param isFirstTransaction whether there is no earlier transaction that the request could
        ///   belong to
        synchronized boolean admits(
                ProducerRequest request, Period current, boolean isFirstTransaction) {
            if (request.connection() < newestConnection) {
                LOGGER.atInfo()
                        .addKeyValue("producer", key.producer())
                        .log(
                                "closing the connection of a late transactional request: its"
                                        + " producer has continued on a newer connection");
                request.closeConnection().run();
                return false;
            }
            if (!current.equals(period)) {
                rejected = period == null && isFirstTransaction ? null : new RejectedParts();
            } else if (rejected != null && request.connection() > newestConnection) {
                rejected = new RejectedParts();
            }
            period = current;
            newestConnection = request.connection();
            if (rejected != null && (!request.retries() || rejected.areRepeatedBy(request))) {
                rejected = null;
            }
            return rejected == null;
        }
    }

    /// Some parts of the requests that were rejected on one connection.
    private static final class RejectedParts {
        private final Set<Object> parts = new HashSet<>();
        private long requests;

        /// Remembers the request's parts if it returns false.
        boolean areRepeatedBy(ProducerRequest request) {
            var requested = request.parts().get();
            if (requested.stream().anyMatch(parts::contains)) {
                return true;
            }
            // The client may have sent the remembered parts elsewhere. The intervals double, so
            // that one is longer than the client's round of retries.
            if (++requests > REJECTED_PARTS_MAX && Long.bitCount(requests) == 1) {
                parts.clear();
            }
            requested.stream().limit(REJECTED_PARTS_MAX - parts.size()).forEach(parts::add);
            return false;
        }
    }
}

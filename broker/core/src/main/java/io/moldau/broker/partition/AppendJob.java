package io.moldau.broker.partition;

import io.moldau.broker.shard.WorkTime;
import io.moldau.broker.traffic.TopicTraffic;
import io.moldau.env.Tasks;
import io.moldau.log.AppendResult;
import io.moldau.metadata.ProducerEpoch;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The appends of one Produce request. The job is split by shard and completes when every partition
/// has a result.
public final class AppendJob {
    private static final Logger LOGGER = LoggerFactory.getLogger(AppendJob.class);

    /// The result of an unexpected exception. The details are logged.
    private static final AppendResult FAILED =
            LeaderAppender.rejected(
                    Errors.UNKNOWN_SERVER_ERROR,
                    "the append failed unexpectedly; see the broker log for details");

    private final List<Item> items;
    private final AppendOptions options;
    private final CompletableFuture<List<Item>> result = new CompletableFuture<>();
    private final AtomicInteger pendingItems;
    private @Nullable WorkTime workTime;

    /// The records for one partition and the result of appending them. Written by the partition's
    /// shard thread and read by the thread that completes the job.
    public static final class Item {
        private final PartitionLookup lookup;
        private final ByteBuffer records;
        private AppendResult result;
        private long logStartOffset = -1;

        /// Accessed only on the shard thread.
        private boolean completed;

        /// @param records a slice of the request's frame, which must not be released until the job
        ///   completes
        public Item(PartitionLookup lookup, ByteBuffer records) {
            this.lookup = lookup;
            this.records = records;
        }

        /// Returns an item whose records are not appended.
        public Item unavailable(PartitionLookup.Unavailable reason) {
            return new Item(reason, records);
        }

        /// Like [#unavailable], for a request whose transaction could not be verified. The
        /// producer's later batches must not skip this one.
        public Item unverified(Errors error, boolean transactionV2) {
            if (isTransactional() && lookup instanceof PartitionLookup.Found(var partition)) {
                partition.onUnverified(
                        producer(), TransactionAppender.sequenceOf(records), transactionV2);
            }
            return unavailable(PartitionLookup.Unavailable.withError(error));
        }

        public PartitionLookup lookup() {
            return lookup;
        }

        /// Returns true if the batch header has the transactional flag. The batch is not validated
        /// yet and may be corrupt.
        public boolean isTransactional() {
            return TransactionAppender.isTransactional(records);
        }

        /// Returns the producer id and epoch from the unvalidated header of a transactional batch.
        public ProducerEpoch producer() {
            return TransactionAppender.producerOf(records);
        }

        /// Returns the result of the append, or null if this node does not serve the partition.
        public @Nullable AppendResult result() {
            return result;
        }

        public long logStartOffset() {
            return logStartOffset;
        }
    }

    public AppendJob(List<Item> items, AppendOptions options) {
        this.items = items;
        this.options = options;
        this.pendingItems = new AtomicInteger(items.size() + 1);
    }

    /// Adds the time that the shard threads spend on this job to `requestWorkTime`, if it is not
    /// null.
    public AppendJob withWorkTime(@Nullable WorkTime requestWorkTime) {
        workTime = requestWorkTime;
        return this;
    }

    /// Submits every item to its shard in call order, so that two requests of one connection are
    /// appended in the order in which they were sent. The last shard to finish completes the
    /// future.
    public CompletableFuture<List<Item>> start() {
        var byShard = new ItemsByShard<Item>();
        for (var item : items) {
            if (item.lookup instanceof PartitionLookup.Found found) {
                byShard.add(found.partition().shard(), item);
            } else {
                onItemCompleted();
            }
        }
        for (var group : byShard.all()) {
            group.shard().execute(() -> appendOnShard(group.items()));
        }
        onItemCompleted();
        return result;
    }

    private static Partition partitionOf(Item item) {
        return ((PartitionLookup.Found) item.lookup).partition();
    }

    private void appendOnShard(List<Item> group) {
        long startNanos = WorkTime.begin(workTime);
        for (var item : group) {
            var partition = partitionOf(item);
            boolean succeeded =
                    Tasks.runSafely(
                            () ->
                                    partition.append(
                                            item.records,
                                            options,
                                            appendResult ->
                                                    completeItem(item, partition, appendResult)),
                            LOGGER,
                            "append failed");
            if (!succeeded) {
                completeItem(item, partition, FAILED);
            }
        }
        WorkTime.end(workTime, startNanos);
    }

    /// Records the first result of an item. A result that arrives after the append has thrown is
    /// ignored.
    private void completeItem(Item item, Partition partition, AppendResult appendResult) {
        if (!item.completed) {
            item.completed = true;
            item.result = appendResult;
            item.logStartOffset = partition.logStartOffset();
            recordMetrics(partition.traffic(), item, appendResult);
            onItemCompleted();
        }
    }

    private static void recordMetrics(TopicTraffic traffic, Item item, AppendResult appendResult) {
        switch (appendResult) {
            case AppendResult.Appended appended ->
                    traffic.appended(
                            appended.lastOffset() - appended.baseOffset() + 1,
                            appended.sizeBytes());
            case AppendResult.Duplicate _ -> traffic.notAppended(false);
            case AppendResult.Rejected rejected -> {
                traffic.notAppended(rejected.error() != Errors.NOT_LEADER_OR_FOLLOWER);
                if (rejected.error() == Errors.MESSAGE_TOO_LARGE) {
                    traffic.rejectedAsTooLarge(item.records.remaining());
                }
            }
        }
    }

    private void onItemCompleted() {
        if (pendingItems.decrementAndGet() == 0) {
            result.complete(items);
        }
    }
}

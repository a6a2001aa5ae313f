package io.moldau.broker.partition;

import io.moldau.broker.partition.append.AppendOptions;
import io.moldau.broker.partition.append.AppendScheduler;
import io.moldau.broker.partition.append.PendingAppend;
import io.moldau.broker.partition.append.TransactionAppender;
import io.moldau.broker.shard.WorkTime;
import io.moldau.broker.traffic.LocalTime;
import io.moldau.broker.traffic.TopicTraffic;
import io.moldau.broker.validation.BatchValidation;
import io.moldau.log.AppendResult;
import io.moldau.metadata.ProducerEpoch;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// The appends of one Produce request. The job is split by shard and completes when every partition
/// has a result.
public final class AppendJob {
    /// The response for more partitions than this is built on a worker.
    private static final int INLINE_RESPONSE_ITEMS_MAX = 1_000;

    /// The client of the appends that the node makes itself.
    private static final Object THIS_NODE = new Object();

    private final AppendScheduler scheduler;
    private final List<Item> items;
    private final AppendOptions options;
    private final CompletableFuture<List<Item>> result = new CompletableFuture<>();
    private final AtomicInteger pendingItems;
    private @Nullable WorkTime workTime;
    private @Nullable LocalTime localTime;
    private Object client = THIS_NODE;
    private Executor completer = Runnable::run;

    /// The records for one partition and the result of appending them. Written by the partition's
    /// shard thread and read by the thread that completes the job.
    public static final class Item {
        private final PartitionLookup lookup;
        private final ByteBuffer records;
        private @Nullable BatchValidation validation;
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

        /// Makes the append depend on the validation of the records against their schemas.
        public void validateWith(BatchValidation batchValidation) {
            validation = batchValidation;
        }

        /// Returns an item whose records are not appended.
        public Item unavailable(PartitionLookup.Unavailable reason) {
            return new Item(reason, records);
        }

        /// Like [#unavailable], for a request whose transaction could not be verified. The
        /// producer's later batches must not skip this one.
        public Item unverified(Errors error, boolean transactionV2) {
            if (isTransactional() && lookup instanceof PartitionLookup.Found(var partition)) {
                partition.onUnverified(producer(), sequence(), transactionV2);
            }
            return unavailable(PartitionLookup.Unavailable.withError(error));
        }

        /// The first sequence of a transactional batch.
        public int sequence() {
            return TransactionAppender.sequenceOf(records);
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

    public AppendJob(AppendScheduler scheduler, List<Item> items, AppendOptions options) {
        this.scheduler = scheduler;
        this.items = items;
        this.options = options;
        this.pendingItems = new AtomicInteger(items.size() + 1);
    }

    /// Adds the time that the shards and workers spend on this job to `requestWorkTime`, if it is
    /// not null.
    public AppendJob withWorkTime(@Nullable WorkTime requestWorkTime) {
        workTime = requestWorkTime;
        return this;
    }

    /// Marks when the last batch begins to wait for the followers.
    public AppendJob withLocalTime(LocalTime requestTime) {
        localTime = requestTime;
        return this;
    }

    /// Sets the connection that sent the request. Its batches for a partition are appended in the
    /// order of the calls of [#start()], and it shares the workers equally with other connections.
    public AppendJob withClient(Object connection) {
        client = connection;
        return this;
    }

    /// Submits every item to its shard. The future completes when no thread reads the records any
    /// more and every item has its result.
    public CompletableFuture<List<Item>> start() {
        var byShard = new ItemsByShard<PendingAppend>();
        for (var item : items) {
            if (item.lookup instanceof PartitionLookup.Found(var partition)) {
                var gate = partition.appendGate();
                var owner = gate == null ? partition : gate.admit(next -> submitHeld(item, next));
                if (owner != null) {
                    add(item, owner, byShard);
                }
            } else {
                onItemCompleted();
            }
        }
        if (!byShard.all().isEmpty()) {
            submit(byShard.all());
        }
        onItemCompleted();
        return result;
    }

    private void add(Item item, Partition partition, ItemsByShard<PendingAppend> byShard) {
        var listener = new ItemListener(item, partition);
        byShard.add(
                partition.shard(),
                new PendingAppend(
                        partition, item.records, options, item.validation, workTime, listener));
    }

    private void submitHeld(Item item, Partition partition) {
        var byShard = new ItemsByShard<PendingAppend>();
        add(item, partition, byShard);
        submit(byShard.all());
    }

    private void submit(List<ItemsByShard.Group<PendingAppend>> groups) {
        if (items.size() > INLINE_RESPONSE_ITEMS_MAX) {
            completer = groups.getFirst().shard().workers();
        }
        for (var group : groups) {
            var shard = group.shard();
            if (!shard.offer(() -> scheduler.submit(shard, client, group.items()))) {
                // Other shards may be reading the request, so the job must not fail at once.
                group.items().forEach(PendingAppend::abandon);
            }
        }
    }

    /// Records the first result of an item. A result that arrives after the append has thrown is
    /// ignored.
    private final class ItemListener implements PendingAppend.Listener {
        private final Item item;
        private final Partition partition;

        ItemListener(Item item, Partition partition) {
            this.item = item;
            this.partition = partition;
        }

        @Override
        public void accept(AppendResult appendResult) {
            if (!item.completed) {
                item.completed = true;
                item.result = appendResult;
                item.logStartOffset = partition.logStartOffset();
                recordMetrics(partition.traffic(), item, appendResult);
                if (item.validation != null) {
                    item.validation.onResult(appendResult);
                }
                complete();
            }
        }

        @Override
        public void onSubmitted() {
            if (!item.completed && options.acksAll() && localTime != null) {
                localTime.end();
            }
        }

        @Override
        public void onAbandoned(AppendResult appendResult) {
            item.result = appendResult;
            complete();
        }

        private void complete() {
            var gate = partition.appendGate();
            if (gate != null) {
                gate.onCompleted();
            }
            onItemCompleted();
        }
    }

    private static void recordMetrics(TopicTraffic traffic, Item item, AppendResult appendResult) {
        switch (appendResult) {
            case AppendResult.Appended appended ->
                    traffic.appended(
                            appended.lastOffset() - appended.baseOffset() + 1,
                            appended.sizeBytes());
            case AppendResult.Duplicate _ -> traffic.notAppended(Errors.NONE);
            case AppendResult.Rejected rejected -> {
                traffic.notAppended(rejected.error());
                if (rejected.error() == Errors.MESSAGE_TOO_LARGE) {
                    traffic.rejectedAsTooLarge(item.records.remaining());
                }
            }
        }
    }

    private void onItemCompleted() {
        if (pendingItems.decrementAndGet() == 0) {
            completer.execute(() -> result.complete(items));
        }
    }
}

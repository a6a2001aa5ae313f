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
            Appends.refused(Errors.UNKNOWN_SERVER_ERROR, "the append failed unexpectedly; see the broker log for details");

    private final List<Item> items;
    private final AppendOptions options;
    private final CompletableFuture<List<Item>> result = new CompletableFuture<>();
    private final AtomicInteger itemsToAnswer;
    private @Nullable WorkTime time;

    /// The records for one partition and the result of appending them. Written by the partition's
    /// shard thread and read by the thread that completes the job.
    public static final class Item {
        private final Lookup lookup;
        private final ByteBuffer records;
        private AppendResult result;
        private long logStartOffset = -1;

        /// Accessed only on the shard thread.
        private boolean answered;

        /// @param records a slice of the request's frame, which must not be released until the job
        ///     completes
        public Item(Lookup lookup, ByteBuffer records) {
            this.lookup = lookup;
            this.records = records;
        }

        public Lookup lookup() {
            return lookup;
        }

        /// Returns true if the batch header has the transactional flag. The batch is not validated
        /// yet and may be corrupt.
        public boolean isTransactional() {
            return Transactions.isTransactional(records);
        }

        /// Returns the producer id and epoch from the unvalidated header of a transactional batch.
        public ProducerEpoch producer() {
            return Transactions.producerOf(records);
        }

        /// Returns the result of the append, or null if this node does not serve the partition.
        public @Nullable AppendResult result() {
            return result;
        }

        public long logStartOffset() {
            return logStartOffset;
        }
    }

    /// @param all whether each partition completes only once its records are committed
    /// @param timeoutMs the maximum time to wait for the commit
    public AppendJob(List<Item> items, boolean all, int timeoutMs) {
        this(items, new AppendOptions(all, timeoutMs, false));
    }

    public AppendJob(List<Item> items, AppendOptions options) {
        this.items = items;
        this.options = options;
        this.itemsToAnswer = new AtomicInteger(items.size() + 1);
    }

    /// Adds the time that the shard threads spend on this job to `counted`, if it is not null.
    public AppendJob countedBy(@Nullable WorkTime counted) {
        time = counted;
        return this;
    }

    /// Submits every item to its shard in call order, so that two requests of one connection are
    /// appended in the order in which they were sent. The last shard to finish completes the
    /// future.
    public CompletableFuture<List<Item>> start() {
        var byShard = new ShardGroups<Item>();
        for (var item : items) {
            if (item.lookup instanceof Lookup.Found found) {
                byShard.add(found.partition().shard(), item);
            } else {
                onAnswered();
            }
        }
        for (var group : byShard.all()) {
            group.shard().execute(() -> appendOnShard(group.items()));
        }
        onAnswered();
        return result;
    }

    private static Partition partitionOf(Item item) {
        return ((Lookup.Found) item.lookup).partition();
    }

    private void appendOnShard(List<Item> group) {
        long begun = WorkTime.begin(time);
        for (var item : group) {
            var partition = partitionOf(item);
            boolean done =
                    Tasks.runSafely(
                            () ->
                                    partition.append(
                                            item.records,
                                            options,
                                            answer -> answer(item, partition, answer)),
                            LOGGER,
                            "append failed");
            if (!done) {
                answer(item, partition, FAILED);
            }
        }
        WorkTime.end(time, begun);
    }

    /// Records the first result of an item. A result that arrives after the append has thrown is
    /// ignored.
    private void answer(Item item, Partition partition, AppendResult answer) {
        if (!item.answered) {
            item.answered = true;
            item.result = answer;
            item.logStartOffset = partition.logStartOffset();
            count(partition.traffic(), answer);
            onAnswered();
        }
    }

    private static void count(TopicTraffic traffic, AppendResult answer) {
        switch (answer) {
            case AppendResult.Appended appended ->
                    traffic.appended(
                            appended.lastOffset() - appended.baseOffset() + 1,
                            appended.sizeBytes());
            case AppendResult.Duplicate _ -> traffic.notAppended(false);
            case AppendResult.Refused refused ->
                    traffic.notAppended(refused.error() != Errors.NOT_LEADER_OR_FOLLOWER);
        }
    }

    private void onAnswered() {
        if (itemsToAnswer.decrementAndGet() == 0) {
            result.complete(items);
        }
    }
}

package io.moldau.broker.share;

import io.moldau.broker.shard.Shard;
import io.moldau.env.RepetitionLimiter;
import io.moldau.metadata.MetadataCommand.SaveSharePartitions;
import io.moldau.metadata.MetadataStore;
import io.moldau.metadata.Outcome;
import io.moldau.metadata.share.SharePartitionUpdate;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.SequencedSet;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Saves the changed share partitions of one shard in the metadata quorum. One command is in flight
/// at a time and the next one has all changes made meanwhile, so the number of commands does not
/// grow with the number of requests. Confined to the shard thread.
final class ShareStateWriter {
    private static final Logger LOGGER = LoggerFactory.getLogger(ShareStateWriter.class);

    /// Keeps a command below about 1 MB.
    private static final int COMMAND_BYTES = 512 * 1024;

    private static final int PARTITION_BYTES = 50;
    private static final int RANGE_BYTES = 4;
    private static final long RETRY_BACKOFF_MS = 100;

    private final Shard shard;
    private final MetadataStore store;
    private final SequencedSet<SharePartitionDriver> changed = new LinkedHashSet<>();
    private boolean isBusy;

    ShareStateWriter(Shard shard, MetadataStore store) {
        this.shard = shard;
        this.store = store;
    }

    /// Saves the partition after the tasks that are already queued on the shard.
    void enqueue(SharePartitionDriver driver) {
        changed.add(driver);
        isBusy = isBusy || shard.offer(this::write);
    }

    void remove(SharePartitionDriver driver) {
        changed.remove(driver);
    }

    private void write() {
        isBusy = !changed.isEmpty();
        if (!isBusy) {
            return;
        }
        var drivers = new ArrayList<SharePartitionDriver>();
        var updates = new ArrayList<SharePartitionUpdate>();
        for (long bytes = 0; bytes < COMMAND_BYTES && !changed.isEmpty(); ) {
            var driver = changed.removeFirst();
            var update = driver.beginSave();
            drivers.add(driver);
            updates.add(update);
            bytes +=
                    PARTITION_BYTES
                            + update.key().groupId().length()
                            + (long) RANGE_BYTES * update.state().ranges().size();
        }
        var _ =
                store.submit(new SaveSharePartitions(updates))
                        .whenComplete((outcome, failure) ->
                                shard.offer(() -> onCompleted(drivers, outcome, failure)));
    }

    private void onCompleted(
            List<SharePartitionDriver> drivers,
            @Nullable Outcome outcome,
            @Nullable Throwable failure) {
        if (outcome instanceof Outcome.BatchOutcome(var outcomes)) {
            shard.offer(this::write);
            for (int i = 0; i < drivers.size(); i++) {
                drivers.get(i).onSaveCompleted(outcomes.get(i));
            }
        } else {
            RepetitionLimiter.atWarn(LOGGER, "failed to save share partitions; retrying", "save")
                    .addKeyValue("reason", String.valueOf(failure == null ? outcome : failure))
                    .log();
            var _ = shard.schedule(RETRY_BACKOFF_MS, this::write);
            drivers.forEach(driver -> driver.onSaveCompleted(null));
        }
    }
}

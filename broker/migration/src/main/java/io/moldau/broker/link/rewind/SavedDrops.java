package io.moldau.broker.link.rewind;

import io.moldau.broker.link.common.LinkContext;
import io.moldau.broker.link.common.LinkException;
import io.moldau.broker.link.common.Signal;
import io.moldau.broker.partition.ReplicaManager;
import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.link.RewindTable;
import io.moldau.proto.link.DropSaved;
import io.moldau.proto.link.PairChange;
import io.moldau.proto.link.Rewind;
import io.moldau.proto.link.SavedDrop;
import java.io.IOException;
import java.io.UncheckedIOException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.NullMarked;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Removes saved records that are in another place too. Blocks.
@NullMarked
public final class SavedDrops {
    private static final Logger LOGGER = LoggerFactory.getLogger(SavedDrops.class);
    private static final long WAIT_MS = 5_000;
    private static final long POLL_MS = 20;

    private SavedDrops() {}

    /// Stores the drops, and waits some time for the live nodes. The others do them when they can.
    public static void request(LinkContext link, DropSaved request) throws LinkException {
        link.apply(link.requireLink(), PairChange.newBuilder().setDropSaved(request));
        long startMs = link.nowMs();
        while (isDueOnLiveNode(link.image()) && link.nowMs() - startMs < WAIT_MS) {
            new Signal().await(POLL_MS);
        }
    }

    private static boolean isDueOnLiveNode(ClusterImage image) {
        return image.nodes().entrySet().stream()
                .anyMatch(node -> !node.getValue().fenced() && isDue(image, node.getKey()));
    }

    static boolean isDue(ClusterImage image, int nodeId) {
        return image.links().rewinds().all().stream()
                .anyMatch(rewind -> !RewindTable.dueDrops(rewind, nodeId).isEmpty());
    }

    /// Returns true if no data directory of this node has the offsets any longer.
    static boolean run(ReplicaManager replicas, Rewind rewind, SavedDrop drop) {
        var partition = new TopicPartition(rewind.getTopic(), rewind.getPartition());
        boolean isDone = true;
        for (var directory : replicas.logManager().directories()) {
            var logs = directory.logs();
            if (logs == null || !directory.isOnline()) {
                isDone = false;
                continue;
            }
            try {
                var copies = logs.truncatedCopies();
                for (var saved : copies.saved(Uuid.fromString(rewind.getTopicId()), partition)) {
                    if (saved.rewindId() == drop.getRewindId()) {
                        copies.drop(saved, drop.getRangesList());
                        LOGGER.atInfo()
                                .addKeyValue("partition", partition)
                                .addKeyValue("directory", saved.path())
                                .log(
                                        "removed saved records that the topic or the other cluster has too");
                    }
                }
            } catch (IOException | UncheckedIOException e) {
                LOGGER.atDebug()
                        .addKeyValue("partition", partition)
                        .setCause(e)
                        .log("cannot remove saved records; retrying");
                isDone = false;
            }
        }
        return isDone;
    }
}

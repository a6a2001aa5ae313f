package io.moldau.broker.partition;

import io.moldau.log.LogConfig;
import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.FeatureLevel;
import io.moldau.metadata.election.SyncedTopics;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/// Keeps the [SyncedTopicsFile] true at every moment, so that the node can register its content
/// after a power failure.
///
/// A topic leaves the file before one of its logs acknowledges from the page cache. Until then the
/// log syncs, so no request waits for the file. A topic enters the file once its logs no longer
/// cache and have synced what they had. The file lists the exceptions from the node's default, so a
/// new topic with that default needs no write. Thread-safe.
@NullMarked
public final class SyncedTopicsTracker {
    /// Changes within the delay share one write.
    private static final long DELAY_MS = 20;

    private static final long RETRY_MS = 500;

    private enum Stage {
        /// Acknowledged records may be unsynced.
        CACHED,
        /// The topic no longer caches, and its logs must be checked.
        SWITCHED,
        /// Its logs are being checked.
        SYNCING,
        SYNCED
    }

    /// A topic that caches again gets a new instance, which voids the check in progress.
    private static final class TopicState {
        Stage stage;

        TopicState(Stage stage) {
            this.stage = stage;
        }
    }

    private final ReplicaManager replicas;
    private final RestartFiles files;
    private final BooleanSupplier cachesByDefault;
    private final Map<Uuid, TopicState> topics = new LinkedHashMap<>();

    /// The partitions that sync only until their topic has left the file.
    private final Set<TopicPartition> waiting = new LinkedHashSet<>();

    private SyncedTopics stored;

    /// The content of a write that has not succeeded yet, which the file may have.
    private @Nullable SyncedTopics writing;

    private boolean isStarted;
    private boolean isScheduled;

    /// @param stored the content of the file
    /// @param cachesByDefault whether a topic without configs acknowledges from the page cache
    SyncedTopicsTracker(
            ReplicaManager replicas,
            RestartFiles files,
            SyncedTopics stored,
            BooleanSupplier cachesByDefault) {
        this.replicas = replicas;
        this.files = files;
        this.stored = stored;
        this.cachesByDefault = cachesByDefault;
    }

    /// Must be called with the image that the node starts with, before any log is opened.
    synchronized void load(ClusterImage image) {
        image.topicsOn(replicas.nodeId()).forEach(topic -> load(topic.id()));
        image.trash().all().forEach(topic -> load(topic.id()));
    }

    private void load(Uuid topicId) {
        topics.put(topicId, new TopicState(stored.contains(topicId) ? Stage.SYNCED : Stage.CACHED));
    }

    /// Begins to update the file. The node must have registered: until then, the file has to
    /// describe the process that crashed.
    public synchronized void start() {
        isStarted = true;
        requestUpdate();
    }

    /// Returns the config that a log may use instead of `wanted`. If they differ, the partition is
    /// reconfigured later.
    synchronized LogConfig admit(TopicPartition name, Uuid topicId, LogConfig wanted) {
        var state = topics.get(topicId);
        if (!wanted.acknowledgesFromPageCache()) {
            if (state == null) {
                topics.put(topicId, new TopicState(Stage.SYNCED));
                if (!stored.contains(topicId)) {
                    requestUpdate();
                }
            } else if (state.stage == Stage.CACHED || state.stage == Stage.SYNCING) {
                state.stage = Stage.SWITCHED; // The check may have found this log closed.
                requestUpdate();
            }
            return wanted;
        }
        if (state == null || state.stage != Stage.CACHED) {
            topics.put(topicId, new TopicState(Stage.CACHED));
        }
        if (!stored.contains(topicId) && (writing == null || !writing.contains(topicId))) {
            return wanted;
        }
        waiting.add(name);
        requestUpdate();
        return wanted.with(LogConfig.WRITE_CACHING, "false");
    }

    /// Forgets a topic that is neither in the image nor in its trash.
    synchronized void onDeleted(Uuid topicId) {
        topics.remove(topicId);
        if (stored.exceptions().contains(topicId)) {
            requestUpdate();
        }
    }

    /// Must be called when the feature level or the node's default may have changed.
    synchronized void requestUpdate() {
        if (isStarted && !isScheduled) {
            isScheduled = true;
            schedule(DELAY_MS, this::update);
        }
    }

    private void schedule(long delayMs, Runnable task) {
        var shard = replicas.shards().all().getFirst();
        shard.offer(() -> shard.schedule(delayMs, task));
    }

    private synchronized void update() {
        isScheduled = false;
        var image = replicas.image();
        if (writing != null || !image.supports(FeatureLevel.DURABLE_WRITES)) {
            return;
        }
        topics.forEach((id, state) -> {
            if (state.stage == Stage.SWITCHED) {
                check(id, state, image);
            }
        });
        var next = current();
        if (next.equals(stored)) {
            resumeWaiting();
        } else {
            writing = next;
            write(next);
        }
    }

    /// If a log is not open, the check is repeated when it is opened.
    private void check(Uuid topicId, TopicState state, ClusterImage image) {
        var topic = image.topic(topicId);
        state.stage = Stage.SYNCING;
        if (topic == null) {
            return;
        }
        var logs = new ArrayList<CompletableFuture<Boolean>>();
        replicas.forEachPartition(topic, partition -> logs.add(LogSyncWaiter.await(partition)));
        var _ =
                CompletableFuture.allOf(logs.toArray(CompletableFuture<?>[]::new))
                        .thenRun(() -> {
                            if (logs.stream().allMatch(CompletableFuture::join)) {
                                onSynced(state);
                            }
                        });
    }

    private synchronized void onSynced(TopicState state) {
        state.stage = Stage.SYNCED;
        requestUpdate();
    }

    private SyncedTopics current() {
        boolean byDefault = !cachesByDefault.getAsBoolean();
        var exceptions =
                topics.entrySet().stream()
                        .filter(each -> (each.getValue().stage == Stage.SYNCED) != byDefault)
                        .map(Map.Entry::getKey)
                        .collect(Collectors.toUnmodifiableSet());
        return exceptions.size() > SyncedTopics.EXCEPTIONS_MAX
                ? SyncedTopics.NONE
                : new SyncedTopics(byDefault, exceptions);
    }

    private void write(SyncedTopics next) {
        int logDirectories = replicas.logManager().directories().size();
        files.writer()
                .execute(() -> {
                    if (SyncedTopicsFile.write(files, logDirectories, next)) {
                        onWritten(next);
                    } else {
                        schedule(RETRY_MS, () -> write(next));
                    }
                });
    }

    private synchronized void onWritten(SyncedTopics written) {
        stored = written;
        writing = null;
        resumeWaiting();
        requestUpdate();
    }

    private void resumeWaiting() {
        for (var name : List.copyOf(waiting)) {
            var partition = replicas.partition(name);
            if (partition != null) {
                partition.shard().offer(partition::reconfigure);
            }
        }
        waiting.clear();
    }
}

package io.moldau.broker.storage;

import static io.moldau.env.Invariant.check;

import io.moldau.broker.disk.DataDir;
import io.moldau.broker.disk.Room;
import io.moldau.broker.replica.LogProvider;
import io.moldau.env.DiskTrouble;
import io.moldau.log.LogConfig;
import io.moldau.log.LogDirectory;
import io.moldau.log.LogName;
import io.moldau.log.PartitionLog;
import io.moldau.metadata.ClusterImage;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Manages this node's data directories and the assignment of partitions to them.
///
/// A new partition goes to the online directory with the best free space level and, among those,
/// the fewest partitions. The failure of a directory affects only its own partitions.
public final class LogStore implements LogProvider, AutoCloseable {
    private static final Logger LOGGER = LoggerFactory.getLogger(LogStore.class);

    /// Leaves the directory's other threads available for flushes.
    private static final int OPENINGS_AT_ONCE = 4;

    private final List<Place> places;
    private final AssignedReplicas assigned;
    private final Map<TopicPartition, Place> placeOf = new ConcurrentHashMap<>();
    private final AtomicLong damages = new AtomicLong();
    private final AtomicLong repairs = new AtomicLong();
    private final AtomicLong scrubbedBytes = new AtomicLong();
    private final CleanerFigures cleaning = new CleanerFigures();
    private volatile Recovery recovery = Recovery.NONE;

    private final class Place {
        final DataDir dir;
        final DiskThreads flusher;
        final Executor openers;
        final SharedWrite logStarts;
        int partitions;

        Place(DataDir dir, DiskThreads flusher) {
            this.dir = dir;
            this.flusher = flusher;
            this.openers = new FewThreads(flusher, OPENINGS_AT_ONCE);
            this.logStarts =
                    new SharedWrite(flusher, () -> tend(dir, LogDirectory::checkpointLogStarts));
            var logs = dir.logs();
            if (logs != null) {
                logs.workOn(flusher);
            }
        }

        /// @throws UncheckedIOException if the directory is offline
        LogDirectory logs() {
            return logsOf(dir);
        }
    }

    private static LogDirectory logsOf(DataDir directory) {
        var logs = directory.logs();
        if (logs == null || !directory.isOnline()) {
            throw new UncheckedIOException(
                    new IOException(
                            "the data directory %s is offline: %s"
                                    .formatted(directory.root(), directory.failure())));
        }
        return logs;
    }

    /// @param directories at least one must be online
    public LogStore(List<DataDir> directories) {
        this(directories, AssignedReplicas.inMemory());
    }

    /// @param assigned the list that the node's previous process wrote
    public LogStore(List<DataDir> directories, AssignedReplicas assigned) {
        this(
                directories,
                assigned,
                directory -> new Flusher("flush-" + directory.root().getFileName()));
    }

    /// @param threadsOf creates the executor for a directory's blocking operations
    public LogStore(List<DataDir> directories, Function<DataDir, DiskThreads> threadsOf) {
        this(directories, AssignedReplicas.inMemory(), threadsOf);
    }

    public LogStore(
            List<DataDir> directories,
            AssignedReplicas assigned,
            Function<DataDir, DiskThreads> threadsOf) {
        this.assigned = assigned;
        places = directories.stream().map(dir -> new Place(dir, threadsOf.apply(dir))).toList();
    }

    /// Compares the directories on disk with the metadata that the node starts with; see
    /// [Disposition]. Must be called before any log is opened.
    public void reconcile(int nodeId, ClusterImage image) {
        assigned.onMetadata(image.appliedIndex());
        var found = new ArrayList<Found>();
        for (var place : places) {
            var logs = place.dir.logs();
            if (logs != null) {
                logs.partitions().forEach(name -> found.add(new Found(place, logs, name)));
            }
        }
        found.sort(Found.PREFERRED_FIRST);
        for (var log : found) {
            int latestEpoch =
                    log.place().dir.isOutdated()
                            ? log.logs().latestEpoch(log.name().partition())
                            : -1;
            dispose(log, Disposition.of(log.name(), latestEpoch, nodeId, image, assigned));
        }
        expectAssigned(nodeId, image);
    }

    /// A partition directory on disk.
    private record Found(Place place, LogDirectory logs, LogName name) {
        /// If a partition has two directories, the first in this order is used.
        static final Comparator<Found> PREFERRED_FIRST =
                Comparator.<Found, Boolean>comparing(
                                log -> log.name.topicId().equals(Uuid.ZERO_UUID))
                        .thenComparing(log -> log.place.dir.isOutdated());
    }

    private void dispose(Found log, Disposition disposition) {
        var partition = log.name().partition();
        switch (disposition) {
            case Disposition.Keep() -> {
                var first = placeOf.putIfAbsent(partition, log.place());
                if (first == null) {
                    log.place().partitions++;
                } else {
                    log.logs().setAside(partition, "the partition is also in " + first.dir);
                }
            }
            case Disposition.SetAside(var reason) -> log.logs().setAside(partition, reason);
            case Disposition.Delete(var reason) -> {
                LOGGER.atInfo()
                        .addKeyValue("partition", partition)
                        .addKeyValue("topicId", log.name().topicId())
                        .addKeyValue("reason", reason)
                        .log("deleting partition directory");
                log.logs().deleteClosedLog(partition);
            }
        }
    }

    /// While a directory is offline, a partition that is not in the others is assumed to be there.
    /// If it were recreated elsewhere, it would be empty and could make its followers truncate.
    private void expectAssigned(int nodeId, ClusterImage image) {
        var offline = places.stream().filter(place -> place.dir.logs() == null).findFirst();
        var current = new HashSet<AssignedReplicas.Id>();
        for (var topic : image.topics()) {
            for (int i = 0; i < topic.partitions().size(); i++) {
                if (topic.partitions().get(i).replicas().contains(nodeId)) {
                    current.add(new AssignedReplicas.Id(topic.id(), i));
                    var name = new TopicPartition(topic.name(), i);
                    if (offline.isPresent() && placeOf.putIfAbsent(name, offline.get()) == null) {
                        offline.get().partitions++;
                    }
                }
            }
        }
        current.forEach(assigned::add);
        if (offline.isEmpty()) { // Otherwise some deletions are still pending.
            assigned.retain(current);
        }
    }

    /// Must be called for each later image, before a log is opened or deleted because of it.
    public void onMetadata(ClusterImage image) {
        assigned.onMetadata(image.appliedIndex());
    }

    /// Returns the number of stray partition directories. Thread-safe.
    public int strayCount() {
        return places.stream()
                .map(place -> place.dir.logs())
                .mapToInt(logs -> logs == null ? 0 : logs.strayCount())
                .sum();
    }

    public List<DataDir> directories() {
        return places.stream().map(place -> place.dir).toList();
    }

    @Override
    public @Nullable DataDir directoryOf(TopicPartition partition) {
        var place = placeOf.get(partition);
        return place == null ? null : place.dir;
    }

    List<TopicPartition> partitionsIn(DataDir directory) {
        return placeOf.entrySet().stream()
                .filter(entry -> entry.getValue().dir.equals(directory))
                .map(Map.Entry::getKey)
                .toList();
    }

    public void recoverWith(Recovery newRecovery) {
        recovery = newRecovery;
    }

    /// Returns the state of the recovery after an unclean shutdown. Thread-safe.
    public Recovery recovery() {
        return recovery;
    }

    @Override
    public PartitionLog open(TopicPartition name, Uuid topicId, LogConfig config) {
        assigned.add(new AssignedReplicas.Id(topicId, name.partition()));
        return placeOf.computeIfAbsent(name, _ -> emptiest()).logs().openLog(name, topicId, config);
    }

    @Override
    public void openAhead(
            TopicPartition name,
            Uuid topicId,
            LogConfig config,
            BooleanSupplier isWanted,
            Runnable done) {
        assigned.add(new AssignedReplicas.Id(topicId, name.partition()));
        Place place;
        try {
            place = placeOf.computeIfAbsent(name, _ -> emptiest());
        } catch (UncheckedIOException refused) {
            LOGGER.atDebug().addKeyValue("partition", name).setCause(refused).log("failed to select a data directory for the log");
            done.run();
            return;
        }
        place.openers.execute(() -> {
            preload(place, name, topicId, config, isWanted);
            done.run();
        });
    }

    @SuppressWarnings("CatchingUnchecked") // The next caller of open gets the same error.
    private static void preload(
            Place place,
            TopicPartition name,
            Uuid topicId,
            LogConfig config,
            BooleanSupplier isWanted) {
        try {
            place.logs().openAhead(name, topicId, config, isWanted);
        } catch (RuntimeException | Error e) {
            LOGGER.atDebug().addKeyValue("partition", name).setCause(e).log("failed to preload log");
        }
    }

    private synchronized Place emptiest() {
        var place =
                places.stream()
                        .filter(candidate -> candidate.dir.isOnline())
                        .min(
                                Comparator.<Place, Room>comparing(p -> p.dir.room())
                                        .thenComparingInt(p -> p.partitions))
                        .orElseThrow(() ->
                                new UncheckedIOException(
                                        new IOException("no data directory is online")));
        place.partitions++;
        return place;
    }

    @Override
    public Room room(TopicPartition name) {
        var place = placeOf.get(name);
        return place == null ? Room.ENOUGH : place.dir.room();
    }

    @Override
    public DiskTrouble onRefused(TopicPartition name, Throwable refusal) {
        var place = placeOf.get(name);
        if (place == null) {
            return DiskTrouble.of(refusal);
        }
        var trouble = place.dir.troubleOf(refusal);
        switch (trouble) {
            case FULL -> place.dir.onFull();
            case FAILED -> place.dir.suspect();
            case TOO_MANY_FILES -> LOGGER.atWarn().setCause(refusal).log("too many open files");
        }
        return trouble;
    }

    @Override
    public void onDamage() {
        damages.incrementAndGet();
    }

    @Override
    public void onRepaired() {
        repairs.incrementAndGet();
    }

    /// Returns the number of times that corruption was detected in a log. Thread-safe.
    public long damagesFound() {
        return damages.get();
    }

    /// Returns the number of times that a corrupt log was truncated in order to be replicated
    /// again. Thread-safe.
    public long repairsBegun() {
        return repairs.get();
    }

    void onScrubbed(long bytes) {
        scrubbedBytes.addAndGet(bytes);
    }

    /// Returns the number of segment bytes that the scrubber has verified. Thread-safe.
    public long scrubbedBytes() {
        return scrubbedBytes.get();
    }

    /// Returns the compaction statistics. Thread-safe.
    public CleanerFigures cleaning() {
        return cleaning;
    }

    @Override
    public Executor flusher(TopicPartition name) {
        return placeOf.get(name).flusher;
    }

    @Override
    public void setAside(TopicPartition name, PartitionLog log, String reason) {
        placeOf.get(name).logs().setAside(log, reason);
    }

    @Override
    public void delete(TopicPartition name, PartitionLog log) {
        var place = placeOf.get(name);
        place.logs().deleteLog(log);
        assigned.remove(new AssignedReplicas.Id(log.topicId(), name.partition()));
        forget(name);
    }

    /// If a partition is deleted while its directory is offline, its files are deleted at the first
    /// start at which the directory is online again.
    @Override
    public void forget(TopicPartition name) {
        var place = placeOf.remove(name);
        if (place != null) {
            synchronized (this) {
                place.partitions--;
                check(
                        place.partitions >= 0,
                        "partition count of a data directory is negative: %s",
                        place.partitions);
            }
        }
    }

    @Override
    public void abandon(TopicPartition name, PartitionLog log) {
        var logs = placeOf.get(name).dir.logs();
        if (logs != null) {
            logs.abandonLog(log);
        }
    }

    /// Writes a checkpoint in the background if one is due after this flush.
    @Override
    public void onFlushed(TopicPartition name) {
        var place = placeOf.get(name);
        var logs = place == null ? null : place.dir.logs();
        if (logs != null && logs.checkpointDue()) {
            place.flusher.execute(() -> tend(place.dir, LogStore::checkpointIfDue));
        }
    }

    @Override
    public void storeLogStart(TopicPartition name, Runnable done) {
        placeOf.get(name).logStarts.ask(done);
    }

    private static void checkpointIfDue(LogDirectory logs) {
        if (logs.checkpointDue()) { // Another flush may have triggered the checkpoint already.
            logs.checkpoint();
        }
    }

    /// Runs a maintenance step if the directory is online, and reports disk errors to the
    /// directory. May block on the disk.
    void tend(DataDir directory, Consumer<LogDirectory> step) {
        if (!directory.isOnline()) {
            return;
        }
        try {
            step.accept(logsOf(directory));
        } catch (UncheckedIOException refused) {
            LOGGER.atWarn()
                    .addKeyValue("directory", directory)
                    .setCause(refused)
                    .log("data directory maintenance failed");
            switch (directory.troubleOf(refused)) {
                case FULL -> directory.onFull();
                case FAILED -> directory.suspect();
                case TOO_MANY_FILES -> {
                    // The next run retries.
                }
            }
        }
    }

    /// Waits for the flushes and recoveries in progress. The caller closes the directories.
    @Override
    public void close() {
        recovery.close();
        for (var place : places) {
            var logs = place.dir.logs();
            if (logs != null) {
                logs.workOn(
                        Runnable::run); // Closing the directory blocks anyway.
            }
            place.flusher.close();
        }
        assigned.close();
    }
}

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

/// The data directories of this node, and which of them holds which partition.
///
/// A new partition goes to the directory that holds the fewest, of those that work and have room. A
/// directory that fails takes its own partitions with it and no others.
public final class LogStore implements LogProvider, AutoCloseable {
    private static final Logger LOGGER = LoggerFactory.getLogger(LogStore.class);

    /// The directory's other threads are for those who wait for a flush.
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

        /// @throws UncheckedIOException it cannot be used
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

    /// @param directories at least one of which works
    public LogStore(List<DataDir> directories) {
        this(directories, AssignedReplicas.inMemory());
    }

    /// @param assigned as the node's previous process left it
    public LogStore(List<DataDir> directories, AssignedReplicas assigned) {
        this(
                directories,
                assigned,
                directory -> new Flusher("flush-" + directory.root().getFileName()));
    }

    /// @param threadsOf the threads that wait for a directory's disk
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

    /// Compares the directories on disk with the metadata that the node starts with, see
    /// [Disposition]. To be called before any log is opened.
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
        /// Of two directories of one partition, the first in this order is used.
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
    /// Created anew elsewhere it would be empty, and could make its followers truncate.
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
        if (offline.isEmpty()) { // Otherwise some deletions are still to be carried out.
            assigned.retain(current);
        }
    }

    /// To be called for each later image, before a log is opened or deleted because of it.
    public void onMetadata(ClusterImage image) {
        assigned.onMetadata(image.appliedIndex());
    }

    /// How many stray partition directories there are. Any thread.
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

    /// Those that a directory holds.
    List<TopicPartition> partitionsIn(DataDir directory) {
        return placeOf.entrySet().stream()
                .filter(entry -> entry.getValue().dir.equals(directory))
                .map(Map.Entry::getKey)
                .toList();
    }

    public void recoverWith(Recovery newRecovery) {
        recovery = newRecovery;
    }

    /// What is done about an unclean stop. Any thread.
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
            LOGGER.atDebug().addKeyValue("partition", name).setCause(refused).log("not opened");
            done.run();
            return;
        }
        place.openers.execute(() -> {
            openAhead(place, name, topicId, config, isWanted);
            done.run();
        });
    }

    @SuppressWarnings("CatchingUnchecked") // Whoever uses the log meets the same.
    private static void openAhead(
            Place place,
            TopicPartition name,
            Uuid topicId,
            LogConfig config,
            BooleanSupplier isWanted) {
        try {
            place.logs().openAhead(name, topicId, config, isWanted);
        } catch (RuntimeException | Error e) {
            LOGGER.atDebug().addKeyValue("partition", name).setCause(e).log("not opened ahead");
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
                                        new IOException("no data directory can be used")));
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

    /// How often damage was found in a log. Any thread.
    public long damagesFound() {
        return damages.get();
    }

    /// How often a damaged log was cut, to be fetched again. Any thread.
    public long repairsBegun() {
        return repairs.get();
    }

    void onScrubbed(long bytes) {
        scrubbedBytes.addAndGet(bytes);
    }

    /// How much of closed segments was read to see whether it is as it was written. Any thread.
    public long scrubbedBytes() {
        return scrubbedBytes.get();
    }

    /// How compaction fares. Any thread.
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

    /// Of a partition that is deleted while its directory is offline the files go when it is back
    /// and the node starts again.
    @Override
    public void forget(TopicPartition name) {
        var place = placeOf.remove(name);
        if (place != null) {
            synchronized (this) {
                place.partitions--;
                check(
                        place.partitions >= 0,
                        "%s partitions are left in a data directory",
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

    /// Much may have been flushed: the checkpoint that says so follows, on a thread that may wait.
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
        if (logs.checkpointDue()) { // Others may have asked for the same.
            logs.checkpoint();
        }
    }

    /// Does something for a directory that works. On a thread that may wait for its disk.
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
                    .log("data directory not tended");
            switch (directory.troubleOf(refused)) {
                case FULL -> directory.onFull();
                case FAILED -> directory.suspect();
                case TOO_MANY_FILES -> {
                    // The next round will do.
                }
            }
        }
    }

    /// Waits for flushes and recoveries under way. The directories are closed by whoever opened
    /// them.
    @Override
    public void close() {
        recovery.close();
        for (var place : places) {
            var logs = place.dir.logs();
            if (logs != null) {
                logs.workOn(
                        Runnable::run); // They are closed next, which waits for the disk anyway.
            }
            place.flusher.close();
        }
        assigned.close();
    }
}

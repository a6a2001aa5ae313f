package io.moldau.broker.storage;

import io.moldau.broker.disk.DataDir;
import io.moldau.log.directory.FutureLog;
import io.moldau.log.directory.LogName;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.apache.kafka.common.Uuid;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Decides at startup, before any log is opened, whether the original or the copy of each
/// unfinished move is the replica; see [FutureLog].
final class InterruptedMoves {
    private static final Logger LOGGER = LoggerFactory.getLogger(InterruptedMoves.class);

    /// A copy and the directory that holds it.
    record Move(FutureLog copy, DataDir target) {}

    private final List<DataDir> directories;
    private final Set<LogName> originals = new HashSet<>();
    private final Map<LogName, Move> resumed = new LinkedHashMap<>();

    private InterruptedMoves(List<DataDir> directories) {
        this.directories = directories;
    }

    /// Finishes the moves that were committed, and returns those that must continue.
    ///
    /// @throws UncheckedIOException if a committed move cannot be finished. The node must not
    ///   start, or it would create the replica again without its records.
    static List<Move> resolve(List<DataDir> directories) {
        var moves = new ArrayList<Move>();
        for (var directory : directories) {
            var logs = directory.logs();
            if (logs != null) {
                FutureLog.load(logs).forEach(copy -> moves.add(new Move(copy, directory)));
            }
        }
        return moves.isEmpty() ? List.of() : new InterruptedMoves(directories).resolveAll(moves);
    }

    private List<Move> resolveAll(List<Move> moves) {
        directories.stream()
                .map(DataDir::logs)
                .filter(Objects::nonNull)
                .forEach(logs -> originals.addAll(logs.partitions()));
        // A directory that was offline may still have the copy of an earlier move.
        moves.sort(Comparator.comparingLong((Move move) -> move.copy().updatedMs()).reversed());
        moves.forEach(this::resolveOne);
        return List.copyOf(resumed.values());
    }

    private void resolveOne(Move move) {
        var copy = move.copy();
        if (hasOriginal(copy.name())) {
            ManagedDirectory.runIfOnline(move.target(), _ -> resume(move));
        } else if (directories.stream().anyMatch(directory -> directory.logs() == null)) {
            LOGGER.atWarn()
                    .addKeyValue("partition", copy.name().partition())
                    .addKeyValue("directory", move.target())
                    .log(
                            "copy of a moved partition not used: its original may be in an offline directory");
        } else if (!copy.isComplete()) {
            copy.setAside("it is incomplete, and its original is missing");
        } else if (copy.isNameInUse()) {
            copy.setAside("its name belongs to another topic");
        } else {
            copy.promote();
            originals.add(copy.name());
            LOGGER.atInfo()
                    .addKeyValue("partition", copy.name().partition())
                    .addKeyValue("directory", move.target())
                    .log("completed interrupted move between log directories");
        }
    }

    /// A machine crash may have lost the topic id of an original that was never flushed.
    private boolean hasOriginal(LogName name) {
        return originals.contains(name)
                || originals.contains(new LogName(name.partition(), Uuid.ZERO_UUID));
    }

    private void resume(Move move) {
        var copy = move.copy();
        if (copy.isNameInUse() || resumed.containsKey(copy.name())) {
            copy.discard();
            return;
        }
        if (copy.isComplete()) {
            copy.markIncomplete();
        }
        resumed.put(copy.name(), move);
    }
}

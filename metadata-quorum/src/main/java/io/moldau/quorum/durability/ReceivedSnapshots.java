package io.moldau.quorum.durability;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import org.apache.ratis.statemachine.impl.SimpleStateMachineStorage;
import org.apache.ratis.util.FileUtils;
import org.apache.ratis.util.MD5FileUtil;

/// The files of snapshots that this node is receiving from the leader.
///
/// Ratis writes them to `tmp/snapshot-<request id>`. It then renames `sm` to `sm.tmp<time>`,
/// renames the new directory to `sm`, and deletes the old snapshots and the log, all without a
/// sync. A snapshot that was synced before these steps is in one of the two places after any crash.
public final class ReceivedSnapshots {
    private static final String SNAPSHOTS = "sm";
    private static final String TEMPORARY = "tmp";
    private static final String REPLACED = "sm.tmp";

    private final Path group;
    private final Path temporary;
    private final Syncer syncer;

    /// @param group Ratis's directory, which contains `current` and `sm`
    public ReceivedSnapshots(Path group, Syncer syncer) {
        this.group = group;
        this.temporary = group.resolve(TEMPORARY);
        this.syncer = syncer;
    }

    /// Makes the received files and their names durable.
    void sync() throws IOException {
        for (var transfer : list(temporary)) {
            for (var file : list(transfer)) {
                syncer.sync(file);
            }
            syncer.sync(transfer);
        }
        syncer.sync(temporary);
        syncer.sync(group);
    }

    /// Deletes the files of all transfers. Ratis never deletes those of a failed one.
    void discard() throws IOException {
        for (var transfer : list(temporary)) {
            FileUtils.deleteFully(transfer);
        }
    }

    /// Before Ratis starts: finishes an installation that a crash interrupted, and deletes the
    /// remaining files.
    public void recover() throws IOException {
        var snapshots = group.resolve(SNAPSHOTS);
        for (var replaced : list(group)) {
            if (!replaced.getFileName().toString().startsWith(REPLACED)) {
                continue;
            }
            if (Files.exists(snapshots)) {
                syncer.sync(group);
                FileUtils.deleteFully(replaced);
            } else {
                Files.move(replaced, snapshots, StandardCopyOption.ATOMIC_MOVE);
            }
        }
        for (var file : completeFiles(group)) {
            install(file, snapshots);
        }
        discard();
    }

    /// Returns the snapshots that [#recover()] would install. Reads only.
    public static List<Path> completeFiles(Path group) throws IOException {
        var files = new ArrayList<Path>();
        for (var transfer : list(group.resolve(TEMPORARY))) {
            list(transfer).stream().filter(ReceivedSnapshots::isComplete).forEach(files::add);
        }
        return files;
    }

    private static boolean isComplete(Path file) {
        var name = file.getFileName().toString();
        try {
            return SimpleStateMachineStorage.SNAPSHOT_REGEX.matcher(name).matches()
                    && MD5FileUtil.computeMd5ForFile(file.toFile())
                            .equals(MD5FileUtil.readStoredMd5ForFile(file.toFile()));
        } catch (IOException unreadable) {
            return false; // It was not synced, so nothing was deleted in its favor.
        }
    }

    private void install(Path file, Path snapshots) throws IOException {
        var target = snapshots.resolve(file.getFileName());
        Files.createDirectories(snapshots);
        MD5FileUtil.saveMD5File(target.toFile(), MD5FileUtil.readStoredMd5ForFile(file.toFile()));
        syncer.sync(file);
        Files.move(file, target, StandardCopyOption.ATOMIC_MOVE);
        syncer.sync(snapshots);
        syncer.sync(group);
    }

    private static List<Path> list(Path directory) throws IOException {
        if (!Files.isDirectory(directory)) {
            return List.of();
        }
        try (var files = Files.list(directory)) {
            return files.toList();
        }
    }
}

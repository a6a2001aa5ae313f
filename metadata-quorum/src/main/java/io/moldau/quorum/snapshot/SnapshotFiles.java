package io.moldau.quorum.snapshot;

import io.moldau.env.DurableFiles;
import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.OffsetCapture;
import io.moldau.metadata.codec.SnapshotCodec;
import io.moldau.metadata.machine.MetadataState;
import io.moldau.quorum.durability.Syncer;
import io.moldau.quorum.submit.AppliedBatches;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.FileInputStream;
import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.DigestInputStream;
import java.security.DigestOutputStream;
import java.util.function.BooleanSupplier;
import org.apache.ratis.io.MD5Hash;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.storage.FileInfo;
import org.apache.ratis.statemachine.impl.SimpleStateMachineStorage;
import org.apache.ratis.statemachine.impl.SingleFileSnapshotInfo;
import org.apache.ratis.util.MD5FileUtil;

/// Reads and writes snapshots. A file with a snapshot's name is always complete, because the steps
/// are: write, sync, store the MD5, rename, sync the directory.
///
/// ```
/// file: AppliedBatches | SnapshotCodec output
/// ```
public final class SnapshotFiles {
    private static final int BUFFER_BYTES = 64 * 1024;
    private static final int SYNC_BYTES = 4 << 20;

    private SnapshotFiles() {}

    /// The complete replicated state.
    public record SnapshotContent(MetadataState state, AppliedBatches appliedBatches) {
        public static SnapshotContent empty() {
            return new SnapshotContent(new MetadataState(), new AppliedBatches());
        }
    }

    /// The replicated state at one index, which another thread may write while later entries are
    /// applied.
    public record CapturedState(
            ClusterImage image, OffsetCapture offsets, AppliedBatches appliedBatches)
            implements AutoCloseable {
        /// Must be called on the apply thread, after the previous capture of `state` was closed.
        public static CapturedState of(MetadataState state, AppliedBatches appliedBatches) {
            return new CapturedState(
                    state.image(), state.offsetTable().capture(), appliedBatches.copy());
        }

        @Override
        public void close() {
            offsets.close();
        }
    }

    /// Writes `content` as the snapshot for the given term and index into the directory of
    /// `storage`.
    ///
    /// @throws IOException also if `cancelled` becomes true
    public static SingleFileSnapshotInfo write(
            CapturedState content,
            TermIndex lastApplied,
            SimpleStateMachineStorage storage,
            Syncer syncer,
            BooleanSupplier cancelled)
            throws IOException {
        var target =
                storage.getSnapshotFile(lastApplied.getTerm(), lastApplied.getIndex()).toPath();
        return write(content, lastApplied, target, syncer, cancelled);
    }

    public static SingleFileSnapshotInfo write(
            CapturedState content,
            TermIndex lastApplied,
            Path target,
            Syncer syncer,
            BooleanSupplier cancelled)
            throws IOException {
        var temporary = target.resolveSibling(target.getFileName() + ".tmp");
        try {
            var md5 = writeTemporary(content, temporary, cancelled);
            syncer.sync(temporary);
            MD5FileUtil.saveMD5File(target.toFile(), md5);
            DurableFiles.rename(temporary, target);
            return new SingleFileSnapshotInfo(new FileInfo(target, md5), lastApplied);
        } finally {
            Files.deleteIfExists(temporary);
        }
    }

    private static MD5Hash writeTemporary(
            CapturedState content, Path temporary, BooleanSupplier cancelled) throws IOException {
        var digest = MD5FileUtil.newMD5();
        try (var channel =
                FileChannel.open(
                        temporary,
                        StandardOpenOption.CREATE,
                        StandardOpenOption.WRITE,
                        StandardOpenOption.TRUNCATE_EXISTING)) {
            var out =
                    new BufferedOutputStream(
                            new DigestOutputStream(new SyncingStream(channel, cancelled), digest),
                            BUFFER_BYTES);
            var data = new DataOutputStream(out);
            content.appliedBatches().write(data);
            data.flush();
            SnapshotCodec.write(content.image(), content.offsets(), out);
            out.flush();
        }
        return MD5Hash.newInstance(digest.digest());
    }

    /// Syncs a large file in steps, because a sync of the log can wait for one of the snapshot.
    private static final class SyncingStream extends FilterOutputStream {
        private final FileChannel channel;
        private final BooleanSupplier cancelled;
        private long unsyncedBytes;

        SyncingStream(FileChannel channel, BooleanSupplier cancelled) {
            super(Channels.newOutputStream(channel));
            this.channel = channel;
            this.cancelled = cancelled;
        }

        @Override
        public void write(byte[] bytes, int offset, int length) throws IOException {
            if (cancelled.getAsBoolean()) {
                throw new IOException("the snapshot was cancelled");
            }
            out.write(bytes, offset, length);
            unsyncedBytes += length;
            if (unsyncedBytes >= SYNC_BYTES) {
                channel.force(false);
                unsyncedBytes = 0;
            }
        }
    }

    /// Reads a snapshot and verifies it against the stored MD5. Stores the MD5 if it is missing.
    ///
    /// @throws IOException if the snapshot is corrupt
    public static SnapshotContent read(Path file) throws IOException {
        var state = new MetadataState();
        AppliedBatches appliedBatches;
        var digest = MD5FileUtil.newMD5();
        try (var in =
                new DigestInputStream(
                        new BufferedInputStream(Files.newInputStream(file), BUFFER_BYTES),
                        digest)) {
            appliedBatches = AppliedBatches.read(new DataInputStream(in));
            SnapshotCodec.read(state, in);
        }
        var md5 = MD5Hash.newInstance(digest.digest());
        var stored = MD5FileUtil.readStoredMd5ForFile(file.toFile());
        if (stored == null) {
            // Ratis ignores a snapshot without an MD5 file.
            MD5FileUtil.saveMD5File(file.toFile(), md5);
        } else if (!stored.equals(md5)) {
            throw new IOException("MD5 mismatch: computed %s, stored %s".formatted(md5, stored));
        }
        return new SnapshotContent(state, appliedBatches);
    }

    /// @throws IOException if the file cannot be read, or differs from what was written
    static void verify(FileInfo file) throws IOException {
        var digest = MD5FileUtil.newMD5();
        // Unlike a channel, this stream is not closed by an interrupt, which is not a corruption.
        try (var in = new DigestInputStream(new FileInputStream(file.getPath().toFile()), digest)) {
            in.transferTo(OutputStream.nullOutputStream());
        }
        var md5 = MD5Hash.newInstance(digest.digest());
        if (file.getFileDigest() != null && !md5.equals(file.getFileDigest())) {
            throw new IOException(
                    "MD5 mismatch: computed %s, stored %s".formatted(md5, file.getFileDigest()));
        }
    }

    /// Reads a snapshot from the leader, after syncing the directory that Ratis has renamed.
    public static SnapshotContent syncAndRead(Path file, Syncer syncer) throws IOException {
        syncer.sync(file.toAbsolutePath().getParent().getParent());
        return read(file);
    }
}

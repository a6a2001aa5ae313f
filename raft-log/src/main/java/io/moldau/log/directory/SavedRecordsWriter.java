package io.moldau.log.directory;

import io.moldau.env.AtomicFile;
import io.moldau.log.LogContext;
import io.moldau.log.batch.BatchLayout;
import io.moldau.log.layout.PartitionDirectoryName;
import io.moldau.log.layout.SavedRecords;
import io.moldau.log.segment.SegmentNames;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.Objects;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/// Writes [SavedRecords]. They exist completely and durably or not at all: until [#commit], their
/// directory has a name that the next start deletes. Not thread-safe.
@NullMarked
public final class SavedRecordsWriter implements AutoCloseable {
    /// The files have no index, so the search for an offset reads the headers from a file's start.
    private static final int FILE_BYTES = 32 << 20;

    private final LogContext context;
    private final PartitionDirectories directories;
    private final Path staged;
    private @Nullable FileChannel file;
    private long position;
    private boolean isCommitted;

    SavedRecordsWriter(
            LogContext context, PartitionDirectories directories, TopicPartition partition) {
        this.context = context;
        this.directories = directories;
        this.staged = directories.newPath(partition, PartitionDirectoryName.DELETED);
        context.disk().createDirectories(staged);
    }

    /// @param batches whole ones, which follow the earlier batches of the current file
    public void append(ByteBuffer batches) throws IOException {
        if (position >= FILE_BYTES) {
            endFile();
        }
        if (file == null) {
            long baseOffset = BatchLayout.baseOffset(batches, batches.position());
            file =
                    context.disk()
                            .create(staged.resolve(SegmentNames.of(baseOffset, SegmentNames.LOG)));
        }
        int bytes = batches.remaining();
        AtomicFile.writeFully(file, batches.slice(), position);
        position += bytes;
    }

    /// Lets the next batches have any offsets that no file has.
    public void endFile() throws IOException {
        try (var ended = file) {
            file = null;
            position = 0;
            if (ended != null) {
                ended.force(true);
            }
        }
    }

    public void commit(SavedRecords saved) throws IOException {
        var disk = context.disk();
        endFile();
        saved.writeTo(disk, staged);
        disk.syncDirectory(staged);
        disk.rename(staged, saved.path());
        isCommitted = true;
        directories.onStrayFound(saved.path());
        disk.syncDirectory(Objects.requireNonNull(staged.getParent()));
    }

    @Override
    public void close() throws IOException {
        if (!isCommitted) {
            context.fileDeleter().add(staged, 0);
        }
        if (file != null) {
            file.close();
        }
    }
}

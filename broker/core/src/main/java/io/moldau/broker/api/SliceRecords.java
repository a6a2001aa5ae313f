package io.moldau.broker.api;

import io.moldau.log.segment.FileSlice;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/// A [RecordPayload] backed by a slice of a log segment.
record SliceRecords(FileSlice slice, @Nullable Executor reader) implements RecordPayload {
    @Override
    public FileChannel channel() {
        return slice.channel();
    }

    @Override
    public long position() {
        return slice.position();
    }

    @Override
    public int sizeInBytes() {
        return slice.length();
    }

    @Override
    public void readFully(ByteBuffer into) {
        slice.readFully(into);
    }

    @Override
    public void release() {
        slice.release();
    }
}

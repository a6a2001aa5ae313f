package io.moldau.log.segment;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/// Keeps a segment file readable although its log may delete or replace it. It needs a file
/// descriptor only from then on, so a node can hold all of its segments. Thread-safe.
public final class FileHold implements ByteSource {
    private final PooledFile file;
    private @Nullable OpenFile retained;
    private @Nullable UncheckedIOException failure;

    FileHold(PooledFile file) {
        this.file = file;
    }

    /// Called before the file's path stops referring to it.
    synchronized void beforeRemoval() {
        if (retained == null && failure == null) {
            try {
                retained = file.acquire();
            } catch (UncheckedIOException e) {
                failure = e;
            }
        }
    }

    @Override
    public int read(ByteBuffer target, long position) {
        var open = acquire();
        try {
            return open.read(target, position);
        } finally {
            open.release();
        }
    }

    private synchronized OpenFile acquire() {
        if (failure != null) {
            throw failure;
        }
        if (retained == null) {
            return file.acquire();
        }
        retained.retain();
        return retained;
    }

    /// May block on the disk, which frees a deleted file now.
    public void release() {
        OpenFile last;
        synchronized (this) {
            last = retained;
            retained = null;
            failure = new UncheckedIOException(new IOException(file.path() + " is no longer held"));
        }
        file.onReleased(this);
        if (last != null) {
            last.release();
        }
    }
}

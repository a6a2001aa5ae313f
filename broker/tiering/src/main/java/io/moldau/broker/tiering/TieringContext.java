package io.moldau.broker.tiering;

import io.moldau.broker.tiering.format.SegmentReader;
import io.moldau.broker.tiering.format.SegmentWriter;
import io.moldau.env.Clock;

/// What the background work of all partitions on a node shares.
record TieringContext(
        TieringOptions options,
        TieringWorkers workers,
        SegmentWriter writer,
        LogCommands commands,
        StoreAccess access,
        UploadSlots slots,
        TieringStats stats) {
    Clock clock() {
        return workers.clock();
    }

    SegmentReader reader() {
        return writer.reader();
    }
}

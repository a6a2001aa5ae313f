package io.moldau.broker.replication;

import io.moldau.env.sim.SimDisk;
import io.moldau.log.batch.BatchLayout;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;

/// Simulates a recovery that does not verify checksums.
final class TornBatches {
    private TornBatches() {}

    /// Rewrites the checksum of every full-length batch to match its contents, so that recovery
    /// keeps it.
    static void resealChecksums(SimDisk disk, Path root) {
        for (var directory : disk.list(root)) {
            for (var name : disk.list(root.resolve(directory))) {
                if (name.endsWith(".log")) {
                    resealChecksums(
                            disk,
                            root.resolve(directory).resolve(name),
                            disk.size(root.resolve(directory).resolve(name)));
                }
            }
        }
    }

    private static void resealChecksums(SimDisk disk, Path file, long sizeBytes) {
        var content = ByteBuffer.allocate((int) sizeBytes);
        try (var channel = disk.open(file)) {
            channel.read(content, 0);
            int at = 0;
            while (at + BatchLayout.HEADER_BYTES <= sizeBytes) {
                long size = BatchLayout.sizeBytes(content, at);
                if (size < BatchLayout.HEADER_BYTES || at + size > sizeBytes) {
                    return;
                }
                BatchLayout.updateCrc(content, at, (int) size);
                channel.write(content.slice(at, (int) size), at);
                at += (int) size;
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}

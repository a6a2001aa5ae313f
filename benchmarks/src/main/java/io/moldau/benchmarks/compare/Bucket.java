package io.moldau.benchmarks.compare;

import static java.nio.file.StandardOpenOption.CREATE_NEW;
import static java.nio.file.StandardOpenOption.WRITE;

import io.moldau.broker.objectstore.ObjectStore;
import io.moldau.broker.objectstore.StoredObject;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.stream.IntStream;

/// Lists and downloads the objects of a store without a node.
record Bucket(ObjectStore store) {

    List<StoredObject> list() throws IOException {
        var objects = new ArrayList<StoredObject>();
        store.forEach("", objects::add);
        return objects;
    }

    static long sizeBytes(List<StoredObject> objects) {
        return objects.stream().mapToLong(StoredObject::sizeBytes).sum();
    }

    /// Each thread appends whole objects to its own file, and syncs it at the end.
    void download(List<StoredObject> objects, int threads, Path directory)
            throws IOException, InterruptedException, ExecutionException {
        Files.createDirectories(directory);
        var queue = new ConcurrentLinkedQueue<>(objects);
        int bufferBytes =
                Math.toIntExact(
                        objects.stream().mapToLong(StoredObject::sizeBytes).max().orElseThrow());
        try (var executor = Executors.newFixedThreadPool(threads)) {
            var tasks =
                    IntStream.range(0, threads)
                            .<Callable<Void>>mapToObj(i ->
                                    () ->
                                            download(
                                                    queue,
                                                    ByteBuffer.allocateDirect(bufferBytes),
                                                    directory.resolve("part-" + i)))
                            .toList();
            for (var result : executor.invokeAll(tasks)) {
                result.get();
            }
        }
    }

    private Void download(Queue<StoredObject> queue, ByteBuffer buffer, Path file)
            throws IOException {
        try (var channel = FileChannel.open(file, CREATE_NEW, WRITE)) {
            for (var object = queue.poll(); object != null; object = queue.poll()) {
                store.read(object.key(), 0, buffer.clear().limit((int) object.sizeBytes()));
                buffer.rewind();
                while (buffer.hasRemaining()) {
                    channel.write(buffer);
                }
            }
            channel.force(true);
        }
        return null;
    }
}

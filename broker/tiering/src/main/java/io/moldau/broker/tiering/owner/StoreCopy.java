package io.moldau.broker.tiering.owner;

import io.moldau.broker.objectstore.ObjectContent;
import io.moldau.broker.objectstore.ObjectStore;
import io.moldau.broker.objectstore.StoreException;
import io.moldau.broker.objectstore.StoredObject;
import io.moldau.broker.tiering.Activity;
import io.moldau.broker.tiering.UploadSlots;
import io.moldau.broker.tiering.format.ChunkBuffers;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.LongAdder;

/// One pass that copies the cluster's objects which the target lacks or has with another size. It
/// holds one page of keys, and no thread between objects. One pass must not run twice.
final class StoreCopy {
    /// Is told of each copied object, and ends the pass by throwing.
    interface Listener {
        void onStep(int objects, long bytes) throws IOException;
    }

    private final OwnerContext context;
    private final ObjectStore source;
    private final ObjectStore target;
    private final UploadSlots slots;
    private final ChunkBuffers buffers;
    private final Listener listener;
    private final LongAdder copiedBytes = new LongAdder();
    private String lastKey = "";
    private boolean hasMore = true;

    StoreCopy(
            OwnerContext context,
            ObjectStore source,
            ObjectStore target,
            UploadSlots slots,
            ChunkBuffers buffers,
            Listener listener) {
        this.context = context;
        this.source = source;
        this.target = target;
        this.slots = slots;
        this.buffers = buffers;
        this.listener = listener;
    }

    /// Returns the bytes that were copied. The future completes when no copy is in progress.
    CompletableFuture<Long> run() {
        var result = new CompletableFuture<Long>();
        proceed(result);
        return result;
    }

    private void proceed(CompletableFuture<Long> result) {
        var _ =
                Activity.call(context.workers().maintenance(), this::nextPage)
                        .thenCompose(this::copyAll)
                        .whenComplete((_, failure) -> {
                            if (failure != null) {
                                result.completeExceptionally(failure);
                            } else if (hasMore) {
                                proceed(result);
                            } else {
                                result.complete(copiedBytes.sum());
                            }
                        });
    }

    private List<StoredObject> nextPage() throws IOException {
        listener.onStep(0, 0);
        var keys = context.keys();
        var page = source.list(keys.cluster(), lastKey, ObjectStore.PAGE_OBJECTS);
        var missing = new TreeMap<String, StoredObject>();
        page.objects().forEach(object -> missing.put(object.key(), object));
        var end = missing.isEmpty() ? lastKey : missing.lastKey();
        for (var after = lastKey; after.compareTo(end) < 0; ) {
            var present = target.list(keys.cluster(), after, ObjectStore.PAGE_OBJECTS);
            for (var object : present.objects()) {
                missing.computeIfPresent(
                        object.key(),
                        (_, wanted) -> wanted.sizeBytes() == object.sizeBytes() ? null : wanted);
            }
            after = present.more() ? present.objects().getLast().key() : end;
        }
        lastKey = end;
        hasMore = page.more();
        return missing.values().stream().filter(object -> keys.isData(object.key())).toList();
    }

    private CompletableFuture<Void> copyAll(List<StoredObject> objects) {
        var hasFailed = new AtomicBoolean();
        return CompletableFuture.allOf(
                objects.stream()
                        .map(object -> copyInTurn(object, hasFailed))
                        .toArray(CompletableFuture[]::new));
    }

    private CompletableFuture<Long> copyInTurn(StoredObject object, AtomicBoolean hasFailed) {
        return slots.acquire()
                .thenCompose(_ ->
                        Activity.call(
                                context.workers().maintenance(),
                                () -> hasFailed.get() ? 0L : copy(object)))
                .whenComplete((bytes, failure) -> {
                    hasFailed.compareAndSet(false, failure != null);
                    slots.release(bytes == null ? 0 : bytes);
                });
    }

    private long copy(StoredObject object) throws IOException {
        var content = new Content(object, buffers.acquire(buffers.chunkBytes()));
        try {
            target.put(object.key(), content);
        } catch (IOException e) {
            // A deletion was in flight when the move began.
            if (content.isMissing) {
                return 0;
            }
            throw e;
        } finally {
            buffers.release(content.part);
        }
        copiedBytes.add(object.sizeBytes());
        listener.onStep(1, object.sizeBytes());
        return object.sizeBytes();
    }

    /// Reads an object of the source in parts.
    private final class Content implements ObjectContent {
        private final StoredObject object;
        private final ByteBuffer part;
        private long partAt;
        private volatile boolean isMissing;

        Content(StoredObject object, ByteBuffer part) {
            this.object = object;
            this.part = part.limit(0);
        }

        @Override
        public long sizeBytes() {
            return object.sizeBytes();
        }

        @Override
        public void read(long position, ByteBuffer into) throws IOException {
            for (long at = position; into.hasRemaining(); ) {
                if (at < partAt || at >= partAt + part.limit()) {
                    load(at);
                }
                int from = (int) (at - partAt);
                int count = Math.min(into.remaining(), part.limit() - from);
                into.put(part.slice(from, count));
                at += count;
            }
        }

        private void load(long position) throws IOException {
            int size = (int) Math.min(part.capacity(), object.sizeBytes() - position);
            try {
                source.read(object.key(), position, part.clear().limit(size));
                partAt = position;
            } catch (StoreException e) {
                part.limit(0);
                isMissing = e.kind() == StoreException.Kind.NOT_FOUND;
                throw e;
            }
        }
    }
}

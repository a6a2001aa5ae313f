package io.moldau.broker.tiering;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.moldau.broker.objectstore.ObjectContent;
import io.moldau.broker.objectstore.ObjectStore;
import io.moldau.broker.objectstore.StoreException;
import io.moldau.metadata.ClusterImage;
import io.moldau.proto.tiering.SetMarker;
import io.moldau.proto.tiering.TieringChange;
import java.io.IOException;
import java.util.HexFormat;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/// Checks that this node's store is the one that the other nodes use. Thread-safe.
///
/// A node with a mistyped bucket, or with a directory that is not shared, would commit uploads that
/// no other node can read, and all replicas would then delete those records. So the first node
/// writes an object and commits its key, and every node must find that object before it uploads or
/// deletes.
final class StoreMarker {
    private static final long CHECK_INTERVAL_MS = 60_000;

    private final ObjectStore store;
    private final LogCommands commands;
    private final TieringWorkers workers;
    private final Activity check;
    private final String ownName;
    private volatile String foundKey = "";
    private volatile long foundAtMs;

    StoreMarker(ObjectStore store, LogCommands commands, TieringWorkers workers) {
        this.store = store;
        this.commands = commands;
        this.workers = workers;
        this.check = new Activity("check the object store", "store", workers.clock());
        this.ownName = HexFormat.of().toHexDigits(workers.random().getAsLong());
    }

    boolean isFound() {
        var key = commands.metadata().image().tieredLogs().state().getMarker();
        return !key.isEmpty() && key.equals(foundKey);
    }

    void tick() {
        var image = commands.metadata().image();
        var key = image.tieredLogs().state().getMarker();
        if (!key.isEmpty()) {
            if (!isFound() || workers.clock().monotonicMs() - foundAtMs >= CHECK_INTERVAL_MS) {
                check.start(() -> Activity.call(workers.reads(), () -> find(key)), () -> {});
            }
        } else if (!image.tieredLogs().topics().isEmpty()) {
            check.start(() -> create(image), this::tick);
        } else {
            check.clearFailure();
        }
    }

    private CompletableFuture<?> create(ClusterImage image) {

        var key = image.tieredLogs().state().getMarkerPrefix() + ownName;
        var text =
                "The Moldau cluster %s keeps records here. Do not delete this object.\n"
                        .formatted(image.clusterId());
        return Activity.call(
                        workers.reads(),
                        () -> {
                            store.put(key, ObjectContent.of(text.getBytes(UTF_8)));
                            return SetMarker.newBuilder().setKey(key);
                        })
                .thenCompose(
                        marker -> commands.submit(TieringChange.newBuilder().setSetMarker(marker)));
    }

    private String find(String key) throws IOException {
        if (store.list(key, "", 1).objects().isEmpty()) {
            foundKey = "";
            throw new StoreException(
                    StoreException.Kind.MISCONFIGURED,
                    "The store lacks this cluster's marker object %s, so this node neither uploads nor deletes. Give all nodes the same remote.storage.url. If only the marker was deleted, or to continue with a new, empty store without the old remote records, create that object there with any content"
                            .formatted(key));
        }
        foundAtMs = workers.clock().monotonicMs();
        foundKey = key;
        return key;
    }

    @Nullable TieringFailure failure() {
        return check.failure();
    }
}

package io.moldau.broker.tiering.owner;

import io.moldau.broker.objectstore.StoreException;
import io.moldau.broker.tiering.Activity;
import io.moldau.broker.tiering.LogCommands;
import io.moldau.broker.tiering.TieringFailure;
import io.moldau.metadata.Role;
import io.moldau.proto.tiering.SetMarker;
import io.moldau.proto.tiering.TieringChange;
import java.io.IOException;
import java.util.HexFormat;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/// Below feature level 12, checks that this node's store is the one that the other nodes use.
/// Thread-safe.
///
/// The first node writes an object and commits its key, and every node must find that object before
/// it uploads or deletes. Unlike a claim, the marker is also found in a copy of the store.
final class StoreMarker {
    private static final long CHECK_INTERVAL_MS = 60_000;

    private final OwnerContext context;
    private final Activity check;
    private final String ownName;
    private volatile String foundKey = "";
    private volatile long foundAtMs;

    StoreMarker(OwnerContext context) {
        this.context = context;
        this.check = new Activity("check the object store", "store", context.workers().clock());
        this.ownName = HexFormat.of().toHexDigits(context.workers().random().getAsLong());
    }

    boolean isFound() {
        var key = context.metadata().image().tieredLogs().state().getMarker();
        return !key.isEmpty() && key.equals(foundKey);
    }

    void tick() {
        var claims = context.claims();
        var logs = claims.image().tieredLogs();
        var key = logs.state().getMarker();
        if (claims.isSupported() || (key.isEmpty() && logs.topics().isEmpty())) {
            check.clearFailure();
        } else if (key.isEmpty()) {
            check.start(() -> create(logs.state().getMarkerPrefix() + ownName), this::tick);
        } else if (!isFound() || context.nowMs() - foundAtMs >= CHECK_INTERVAL_MS) {
            check.start(() -> context.call(() -> find(key)), () -> {});
        }
    }

    private CompletableFuture<?> create(String key) {
        return context.call(
                        () -> {
                            context.keys().write(context.first().store(), key);
                            return TieringChange.newBuilder()
                                    .setSetMarker(SetMarker.newBuilder().setKey(key));
                        })
                .thenCompose(change -> LogCommands.submit(context.metadata(), Role.NONE, change));
    }

    private String find(String key) throws IOException {
        if (!ClaimKeys.exists(context.first().store(), key)) {
            foundKey = "";
            throw new StoreException(
                    StoreException.Kind.MISCONFIGURED,
                    "The store lacks this cluster's marker object %s, so this node neither uploads nor deletes. Give all nodes the same remote.storage.url. If that store is lost, run 'moldau cluster upgrade finalize' and 'moldau remote take-over'"
                            .formatted(key));
        }
        foundAtMs = context.nowMs();
        foundKey = key;
        return key;
    }

    @Nullable TieringFailure failure() {
        return check.failure();
    }
}

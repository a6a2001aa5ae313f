package io.moldau.broker.tiering.owner;

import io.moldau.broker.objectstore.ObjectStore;
import java.io.IOException;
import java.util.HexFormat;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.NullMarked;

/// An object that asks whether a cluster with a given ID runs and uses the store. Such a cluster
/// answers by deleting it, unless it is from one of its own nodes. All methods block.
@NullMarked
public final class Inquiry {
    private static final int ANSWER_PERIODS = 2;

    private final ObjectStore store;
    private final String key;

    private Inquiry(ObjectStore store, String key) {
        this.store = store;
        this.key = key;
    }

    /// @param sender the incarnation of the asking node, or a random ID
    public static Inquiry write(ObjectStore store, String clusterId, Uuid sender, long nonce)
            throws IOException {
        var keys = new ClaimKeys(clusterId);
        var key = keys.inquiry(sender) + "-" + HexFormat.of().toHexDigits(nonce);
        keys.write(store, key);
        return new Inquiry(store, key);
    }

    /// Returns false if no cluster with this ID has claimed the store, so that none would answer.
    public static boolean isClaimed(ObjectStore store, String clusterId) throws IOException {
        return !store.list(new ClaimKeys(clusterId).prefix(), "", 1).objects().isEmpty();
    }

    /// Returns the time within which a running cluster answers.
    public static long timeoutMs(long taskIntervalMs) {
        return ANSWER_PERIODS * OwnerContext.periodMs(taskIntervalMs);
    }

    public boolean isAnswered() throws IOException {
        return !ClaimKeys.exists(store, key);
    }

    public void delete() throws IOException {
        store.delete(key);
    }
}

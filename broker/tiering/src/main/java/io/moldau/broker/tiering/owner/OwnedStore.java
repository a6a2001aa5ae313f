package io.moldau.broker.tiering.owner;

import io.moldau.broker.objectstore.ObjectContent;
import io.moldau.broker.objectstore.ObjectPage;
import io.moldau.broker.objectstore.ObjectStore;
import io.moldau.broker.objectstore.StoreException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;

/// The cluster's current store, for tiered storage and backups. It writes and deletes their objects
/// only with the proof that [Ownership] requires. It lists them, and reports one as missing, only
/// in a store that has the cluster's claim. Thread-safe.
final class OwnedStore implements ObjectStore {
    private final OwnerContext context;
    private final StoreLocator locator;
    private final Ownership ownership;
    private final AtomicInteger changesInFlight = new AtomicInteger();

    OwnedStore(OwnerContext context, StoreLocator locator, Ownership ownership) {
        this.context = context;
        this.locator = locator;
        this.ownership = ownership;
    }

    /// Returns true if no write or deletion is in progress. One that begins later sees the metadata
    /// that the caller has seen before.
    boolean isIdle() {
        return changesInFlight.get() == 0;
    }

    @Override
    public void put(String key, ObjectContent content) throws IOException {
        checks().checkWrite(key);
        changesInFlight.incrementAndGet();
        try {
            (context.keys().isData(key) ? writable() : locator.current()).store().put(key, content);
        } finally {
            changesInFlight.decrementAndGet();
        }
    }

    private KeyChecks checks() {
        var image = context.metadata().image();
        return new KeyChecks(image.clusterId(), image.tieredLogs(), image.backups());
    }

    private NamedStore writable() throws IOException {
        var claims = context.claims();
        var finding = locator.last();
        if (finding == null || finding.claim().getSequence() < claims.writtenSequence()) {
            var _ = locator.locate();
        }
        if (!ownership.mayWrite()) {
            throw refusal("write to");
        }
        return locator.current();
    }

    @Override
    public void delete(String key) throws IOException {
        deleteAll(List.of(key));
    }

    @Override
    public void deleteAll(List<String> keys) throws IOException {
        var checks = checks();
        for (var key : keys) {
            checks.checkDeletion(key);
        }
        changesInFlight.incrementAndGet();
        try {
            var store =
                    (keys.stream().anyMatch(context.keys()::isData)
                                    ? deletable()
                                    : locator.current())
                            .store();
            if (keys.size() == 1) {
                store.delete(keys.getFirst());
            } else {
                store.deleteAll(keys);
            }
        } finally {
            changesInFlight.decrementAndGet();
        }
    }

    private NamedStore deletable() throws IOException {
        var finding = locator.last();
        if (!ownership.mayDelete()) {
            throw refusal("delete in");
        }
        if (finding.listedAtMs()
                < Math.max(ownership.deletableFromMs(), context.nowMs() - context.periodMs())) {
            finding = locator.locate();
        }
        if (!ownership.mayDelete()
                || finding.hasObjection(context.keys())
                || finding.hasUnknown(context.claims())) {
            throw refusal("delete in");
        }
        return finding.store();
    }

    private StoreException refusal(String verb) {
        var claims = context.claims();
        var problem = ownership.problem();
        var finding = locator.last();
        String message;
        if (problem != null) {
            message = problem.message();
        } else if (claims.state().hasMove()) {
            message = "The cluster is moving to another store";
        } else if (finding != null && !finding.isOwn()) {
            message = ownership.mismatch(finding, claims);
        } else {
            message = "This node has not proved yet that it may %s the store".formatted(verb);
        }
        return new StoreException(StoreException.Kind.UNAVAILABLE, message);
    }

    @Override
    public void read(String key, long position, ByteBuffer target) throws IOException {
        boolean isData = context.keys().isData(key);
        var store = isData ? located() : locator.current();
        try {
            store.store().read(key, position, target);
        } catch (StoreException e) {
            if (isData && e.kind() == StoreException.Kind.NOT_FOUND && !proved().equals(store)) {
                locator.current().store().read(key, position, target);
            } else {
                throw e;
            }
        }
    }

    @Override
    public ObjectPage list(String prefix, String afterKey, int limit) throws IOException {
        return (context.keys().isData(prefix) ? proved() : locator.current())
                .store()
                .list(prefix, afterKey, limit);
    }

    @Override
    public List<String> directories() throws IOException {
        return locator.current().store().directories();
    }

    /// Returns the store that the last move has led to.
    NamedStore located() throws IOException {
        var claims = context.claims();
        var finding = locator.last();
        return claims.state().hasCompletedMove()
                        && (finding == null || !Ownership.isCurrent(finding, claims))
                ? locator.locate().store()
                : locator.current();
    }

    /// Returns the current store, unless it may lack objects because it is the wrong one.
    private NamedStore proved() throws IOException {
        var claims = context.claims();
        if (!claims.state().hasWritten()) {
            return locator.current();
        }
        var finding = locator.last();
        if (finding == null
                || !finding.hasClaim()
                || finding.expectedSequence() < claims.writtenSequence()) {
            finding = locator.locate();
        }
        if (!finding.isOwn() && !finding.hasUnknown(context.claims())) {
            throw new StoreException(
                    StoreException.Kind.UNAVAILABLE, ownership.mismatch(finding, context.claims()));
        }
        return finding.store();
    }

    /// The owner of the stores closes them.
    @Override
    public void close() {}
}

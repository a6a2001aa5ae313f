package io.moldau.broker.tiering.owner;

import io.moldau.broker.objectstore.ObjectStore;
import io.moldau.metadata.ClusterImage;
import io.moldau.proto.tiering.Claim;
import java.io.IOException;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Lists the claims in this node's stores, and selects the store that the cluster uses.
/// Thread-safe.
final class StoreLocator {
    private final OwnerContext context;
    private volatile @Nullable Finding last;

    /// A later backup without a later claim is that of an owner below feature level 12, or of one
    /// that stopped at once. It can therefore only precede this node's start.
    private volatile boolean hasComparedBackups;

    StoreLocator(OwnerContext context) {
        this.context = context;
    }

    /// Returns the newest result of [#locate()], or null.
    @Nullable Finding last() {
        return last;
    }

    NamedStore current() {
        var finding = last;
        return finding == null ? context.first() : finding.store();
    }

    /// Blocks. The next store counts only if a move has led to it. Otherwise it may be a copy with
    /// the claims and only some of the objects.
    Finding locate() throws IOException {
        var state = context.claims().state();
        var next = context.next();
        if (next == null || !state.hasCompletedMove()) {
            return publish(list(context.first()));
        }
        var move = state.getCompletedMove();
        var key = context.keys().ofMove(move.getId());
        // Nodes may reach one store under different names.
        boolean isTarget = next.location().hashCode() == move.getTargetHash();
        var finding = list(isTarget ? next : context.first());
        if (!finding.keys().contains(key)) {
            var other = list(isTarget ? context.first() : next);
            finding = isTarget || other.keys().contains(key) ? other : finding;
        }
        return publish(finding);
    }

    private Finding list(NamedStore named) throws IOException {
        var names = context.keys();
        var store = named.store();
        long nowMs = context.nowMs();
        var before = context.claims();
        var keys = new TreeSet<String>();
        store.forEach(names.prefix(), object -> keys.add(object.key()));
        var after = context.claims();
        var claim =
                Stream.of(after.state().getWritten(), before.state().getWritten())
                        .filter(written -> keys.contains(names.of(written)))
                        .findFirst()
                        .orElse(Claim.getDefaultInstance());
        boolean isFirst = !after.state().hasWritten();
        var backups =
                isFirst || !hasComparedBackups ? names.listBackups(store) : new TreeSet<Long>();
        return new Finding(
                named,
                keys,
                claim,
                after.writtenSequence(),
                backups.isEmpty() ? 0 : backups.last(),
                isFirst && hasEarlierObjects(store, after.image(), backups),
                nowMs);
    }

    private static boolean hasEarlierObjects(
            ObjectStore store, ClusterImage image, Set<Long> manifests) throws IOException {
        var marker = image.tieredLogs().state().getMarker();
        var backups = image.backups().published();
        return marker.isEmpty()
                ? backups.isEmpty()
                        || backups.stream().anyMatch(each -> manifests.contains(each.getNumber()))
                : ClaimKeys.exists(store, marker);
    }

    private synchronized Finding publish(Finding finding) {
        var claims = context.claims();
        if (last == null || finding.listedAtMs() >= last.listedAtMs()) {
            last = finding;
            hasComparedBackups = finding.hasClaim() && !finding.hasUnknown(claims);
        }
        return last;
    }
}

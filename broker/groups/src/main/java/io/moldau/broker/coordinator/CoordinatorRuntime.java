package io.moldau.broker.coordinator;

import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;

/// Manages the in-memory entries of one coordinator shard. It loads an entry on first use and
/// schedules its timer. It unloads the entry when ownership moves to another node, or when the
/// entry is idle and saved.
///
/// Must be called on the coordinator shard's serial executor.
public final class CoordinatorRuntime<S extends CoordinatorEntry> {
    private final CoordinatorStateMachine<S> stateMachine;
    private final CoordinatorOwnership ownership;
    private final SerialExecutor executor;
    private final LongSupplier nowMs;
    private final Map<String, S> entries = new HashMap<>();

    /// @param nowMs the clock that the entries' deadlines refer to
    public CoordinatorRuntime(
            CoordinatorStateMachine<S> stateMachine,
            CoordinatorOwnership ownership,
            SerialExecutor executor,
            LongSupplier nowMs) {
        this.stateMachine = stateMachine;
        this.ownership = ownership;
        this.executor = executor;
        this.nowMs = nowMs;
    }

    /// Returns the entry of `id` for the current coordinator epoch, and loads it if necessary. The
    /// caller must call [#unloadOrSchedule] after using it.
    ///
    /// @throws RuntimeException from [CoordinatorStateMachine#notCoordinator] if another node is
    ///   the coordinator
    public S get(String id) {
        executor.checkThread();
        var loaded = entries.get(id);
        if (loaded != null) {
            resignIfEpochChanged(loaded);
        }
        int epoch = ownership.epochOf(id);
        if (epoch == CoordinatorOwnership.NOT_OWNED) {
            throw stateMachine.notCoordinator(id);
        }
        return entries.computeIfAbsent(id, _ -> stateMachine.restore(id, epoch));
    }

    /// Returns an unmodifiable view of the loaded entries.
    public Collection<S> all() {
        executor.checkThread();
        return Collections.unmodifiableCollection(entries.values());
    }

    /// Returns false if the entry was unloaded or replaced.
    public boolean isLoaded(S entry) {
        return entry.equals(entries.get(entry.id()));
    }

    /// Confirms ownership before sending a response that no command validates. A deposed
    /// coordinator that has not applied the leader change yet does not know the members that have
    /// joined since, so its response could be wrong.
    ///
    /// @return `response`, on the store's thread; fails with
    ///   [CoordinatorStateMachine#notCoordinator] if ownership is not confirmed
    public <A> CompletableFuture<A> ifStillCoordinator(S entry, A response) {
        return ownership
                .stillOwns(entry.id(), entry.coordinatorEpoch())
                .thenApply(isOwner -> {
                    if (isOwner) {
                        return response;
                    }
                    throw stateMachine.notCoordinator(entry.id());
                });
    }

    /// Replaces an entry with one of another type for the same id.
    public S replace(S entry, S successor) {
        entry.cancelTimer();
        entries.put(entry.id(), successor);
        return successor;
    }

    /// Unloads the entry if it is idle or deleted and the store is up to date. Otherwise schedules
    /// the timer, unless the entry was deleted, unloaded or replaced. Must be called after every
    /// step.
    public void unloadOrSchedule(S entry) {
        executor.checkThread();
        if (entry.isDead() || (entry.isInSyncWithStore() && entry.isIdle())) {
            entry.cancelTimer();
            if (entry.isInSyncWithStore()) {
                entries.remove(entry.id(), entry);
            }
        } else if (isLoaded(entry)) {
            entry.scheduleTimer(executor, nowMs.getAsLong(), () -> stateMachine.onTimer(entry));
        }
    }

    /// Unloads the entries that other nodes now coordinate, and loads those of `ids` that this node
    /// coordinates, so that their timeouts run even if no request arrives.
    public void onOwnershipChanged(List<String> ids) {
        List.copyOf(entries.values()).forEach(this::resignIfEpochChanged);
        for (var id : ids) {
            if (ownership.owns(id)) {
                unloadOrSchedule(get(id));
            }
        }
    }

    /// Replaces an entry with the stored state. Its waiting requests get a retriable error.
    public void reload(S entry) {
        if (isLoaded(entry)) {
            resign(entry);
            if (ownership.owns(entry.id())) {
                unloadOrSchedule(get(entry.id()));
            }
        }
    }

    /// Unloads all entries.
    public void resign() {
        List.copyOf(entries.values()).forEach(this::resign);
    }

    private void resignIfEpochChanged(S entry) {
        if (entry.coordinatorEpoch() != ownership.epochOf(entry.id())) {
            resign(entry);
        }
    }

    private void resign(S entry) {
        executor.checkThread();
        entries.remove(entry.id(), entry);
        entry.cancelTimer();
        stateMachine.onResigned(entry);
    }
}

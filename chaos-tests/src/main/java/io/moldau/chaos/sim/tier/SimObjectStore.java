package io.moldau.chaos.sim.tier;

import io.moldau.broker.objectstore.ObjectContent;
import io.moldau.broker.objectstore.ObjectPage;
import io.moldau.broker.objectstore.ObjectStore;
import io.moldau.broker.objectstore.StoreException;
import io.moldau.broker.objectstore.StoredObject;
import io.moldau.chaos.sim.world.EventScheduler;
import io.moldau.chaos.sim.world.SimContext;
import io.moldau.chaos.sim.world.SimFault;
import io.moldau.chaos.sim.world.SimRandom;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;

/// The object store that all nodes share. It is slow or unreachable at times, fails single requests
/// and returns wrong bytes. A write that has failed may take effect at once, seconds later or
/// never, whether or not its node still runs.
public final class SimObjectStore implements ObjectStore {
    private static final long LATE_MS_MAX = 4_000;

    private final SimContext context;
    private final EventScheduler scheduler;
    private final SimRandom random;
    private final NavigableMap<String, byte[]> objects;
    private Consumer<String> onWritten = _ -> {};
    private Consumer<String> onDeleted = _ -> {};
    private long slowUntilMs;
    private long unreachableUntilMs;
    private boolean healed;
    private boolean mayCorrupt = true;
    private boolean failsNext;
    private int lateWrites;

    public SimObjectStore(SimContext context) {
        this(context, new TreeMap<>());
    }

    private SimObjectStore(SimContext context, NavigableMap<String, byte[]> objects) {
        this.objects = objects;
        this.context = context;
        scheduler = context.scheduler();
        random = new SimRandom(context.scenario().seed(), 5503);
    }

    /// Returns a live view for checkers, which only read.
    public ObjectStore withoutFaults() {
        var view = new SimObjectStore(context, objects);
        view.heal();
        view.endCorruption();
        return view;
    }

    /// Adds listeners, which receive the key when a request takes effect.
    public void listen(Consumer<String> writeListener, Consumer<String> deletionListener) {
        onWritten = onWritten.andThen(writeListener);
        onDeleted = onDeleted.andThen(deletionListener);
    }

    /// Returns a live view, without faults.
    public Set<String> keysUnder(String prefix) {
        return objects().subMap(prefix, prefix + Character.MAX_VALUE).keySet();
    }

    public void failNextRequest() {
        failsNext = true;
    }

    public void endCorruption() {
        mayCorrupt = false;
    }

    /// Returns true if a write that has failed will still take effect.
    public boolean hasLateWrites() {
        return lateWrites > 0;
    }

    /// Adds an empty object, without faults.
    void preload(String key) {
        objects.put(key, new byte[0]);
    }

    /// Returns a live view, without faults.
    NavigableMap<String, byte[]> objects() {
        return Collections.unmodifiableNavigableMap(objects);
    }

    public void slowDown(long ms) {
        slowUntilMs = Math.max(slowUntilMs, scheduler.nowMs() + ms);
    }

    public void makeUnreachable(long ms) {
        unreachableUntilMs = Math.max(unreachableUntilMs, scheduler.nowMs() + ms);
    }

    /// Ends the faults, except the wrong bytes, which the last replay must survive too. Writes that
    /// have already failed may still take effect.
    public void heal() {
        healed = true;
        slowUntilMs = 0;
        unreachableUntilMs = 0;
    }

    /// Draws the time that a request or its response takes. It is occasionally long in every
    /// scenario.
    public long delayMs() {
        boolean isSlow = scheduler.nowMs() < Math.max(slowUntilMs, unreachableUntilMs);
        if (isSlow && random.chance(0.7)) {
            return random.between(20, 900);
        }
        return !healed && random.chance(0.15) ? random.between(20, 400) : random.below(6);
    }

    @Override
    public void put(String key, ObjectContent content) throws IOException {
        var bytes = ByteBuffer.allocate(Math.toIntExact(content.sizeBytes()));
        content.read(0, bytes);
        write(() -> {
            trace(50, "writes", key);
            objects.put(key, bytes.array());
            onWritten.accept(key);
        });
    }

    @Override
    public void delete(String key) throws StoreException {
        write(() -> {
            if (objects.remove(key) != null) {
                trace(51, "deletes", key);
                onDeleted.accept(key);
            }
        });
    }

    private void write(Runnable effect) throws StoreException {
        if (!fails()) {
            effect.run();
            return;
        }
        if (random.chance(0.3)) {
            effect.run();
        } else if (random.chance(0.6)) {
            lateWrites++;
            scheduler.schedule(
                    random.between(1, random.chance(0.7) ? 600 : LATE_MS_MAX),
                    () -> {
                        lateWrites--;
                        effect.run();
                    });
        }
        throw timeout();
    }

    @Override
    public void read(String key, long position, ByteBuffer target) throws StoreException {
        if (fails()) {
            throw timeout();
        }
        var object = objects.get(key);
        if (object == null) {
            throw new StoreException(StoreException.Kind.NOT_FOUND, key + " does not exist");
        }
        int length = target.remaining();
        if (position + length > object.length) {
            throw new StoreException(StoreException.Kind.OUT_OF_RANGE, key + " is too short");
        }
        int start = target.position();
        target.put(object, (int) position, length);
        if (length > 0 && injects(SimFault.STORE_CORRUPTION, 0.2)) {
            int at = start + random.below(length);
            target.put(at, (byte) (target.get(at) ^ (1 << random.below(8))));
        }
    }

    /// Often returns a short page, so that callers must ask for the next.
    @Override
    public ObjectPage list(String prefix, String afterKey, int limit) throws StoreException {
        if (fails()) {
            throw timeout();
        }
        int count = random.chance(0.2) ? Math.min(limit, 1 + random.below(20)) : limit;
        var page = new ArrayList<StoredObject>();
        var candidates =
                afterKey.compareTo(prefix) < 0
                        ? objects.tailMap(prefix, true)
                        : objects.tailMap(afterKey, false);
        for (var object : candidates.entrySet()) {
            if (!object.getKey().startsWith(prefix)) {
                break;
            }
            if (page.size() == count) {
                return new ObjectPage(page, true);
            }
            page.add(new StoredObject(object.getKey(), object.getValue().length, 0));
        }
        return new ObjectPage(page, false);
    }

    private boolean fails() {
        boolean isPlanned = failsNext;
        failsNext = false;
        return isPlanned
                || scheduler.nowMs() < unreachableUntilMs
                || injects(SimFault.STORE_FAILURE, 0.08);
    }

    private boolean injects(SimFault fault, double probability) {
        boolean isActive = fault == SimFault.STORE_CORRUPTION ? mayCorrupt : !healed;
        boolean isInjected =
                isActive && context.scenario().has(fault) && random.chance(probability);
        if (isInjected) {
            context.faultCounts().increment(fault);
        }
        return isInjected;
    }

    private static StoreException timeout() {
        return new StoreException(StoreException.Kind.UNAVAILABLE, "the request timed out");
    }

    private void trace(int eventType, String verb, String key) {
        scheduler.recordEvent(
                eventType, key.hashCode(), 0, 0, () -> "the store %s %s".formatted(verb, key));
    }

    /// Does nothing, because the store outlives the nodes.
    @Override
    public void close() {
        // No resources are held.
    }
}

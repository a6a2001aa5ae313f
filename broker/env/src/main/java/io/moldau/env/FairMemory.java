package io.moldau.env;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Queue;
import java.util.SequencedSet;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;

/// Shares a part of a [MemoryAccount] among clients whose requests wait for it on threads of their
/// own. Thread-safe.
///
/// The requests of one client hold at most its *share*, a third of the limit, and are served in
/// order. Clients take turns. A request that is larger than a share takes the whole share, and only
/// one such request holds memory at a time.
@NullMarked
public final class FairMemory {
    private static final int SHARES = 3;

    private final MemoryAccount account;
    private final long shareBytes;
    private final long chargeBytesMin;

    // Guarded by this object's lock.
    private final Map<String, Client> clients = new HashMap<>();
    private final SequencedSet<Client> turns = new LinkedHashSet<>();
    private long chargedBytes;
    private int oversized;

    /// Whether a client whose turn it is waits for the memory of others.
    private boolean isExhausted;

    private static final class Client {
        final Queue<Waiter> waiting = new ArrayDeque<>(1);
        long chargedBytes;
    }

    private record Waiter(Reservation reservation, long bytes, CountDownLatch granted) {}

    /// @param requestsPerClientMax the number of one client's requests that hold memory at a time
    public FairMemory(MemoryAccount account, long limitBytes, int requestsPerClientMax) {
        this.account = account;
        this.chargeBytesMin = Math.max(1, limitBytes / SHARES / requestsPerClientMax);
        this.shareBytes = Math.max(1, limitBytes / SHARES);
    }

    /// Returns a reservation that holds nothing yet.
    public Reservation reservationOf(String client) {
        return new Reservation(client);
    }

    /// The memory of one request.
    public final class Reservation implements AutoCloseable {
        private final String client;
        private long bytes;

        private Reservation(String client) {
            this.client = client;
        }

        /// Changes the size, unless that would exceed a limit or overtake a waiting request.
        public boolean tryResize(long newBytes) {
            synchronized (FairMemory.this) {
                var owner = clients.get(client);
                boolean overtakes =
                        chargeOf(newBytes) > chargeOf(bytes)
                                && (isExhausted
                                        || (bytes == 0
                                                && owner != null
                                                && !owner.waiting.isEmpty()));
                if (newBytes > bytes
                        && (overtakes || !isAllowed(this, newBytes) || !fits(this, newBytes))) {
                    return false;
                }
                resize(newBytes);
                return true;
            }
        }

        /// Changes the size even above the limits, for memory that cannot be refused.
        public void resize(long newBytes) {
            synchronized (FairMemory.this) {
                set(this, newBytes);
                grant();
            }
        }

        /// Releases what it holds, because requests that wait with memory could deadlock, and waits
        /// for `newBytes`.
        ///
        /// @return false after the timeout or an interruption
        public boolean await(long newBytes, Duration timeout) {
            var waiter = new Waiter(this, newBytes, new CountDownLatch(1));
            synchronized (FairMemory.this) {
                set(this, 0);
                var owner = clients.computeIfAbsent(client, _ -> new Client());
                owner.waiting.add(waiter);
                turns.add(owner);
                grant();
            }
            try {
                if (waiter.granted().await(timeout.toNanos(), TimeUnit.NANOSECONDS)) {
                    return true;
                }
            } catch (InterruptedException _) {
                Thread.currentThread().interrupt();
            }
            synchronized (FairMemory.this) {
                if (waiter.granted().getCount() == 0) {
                    return true;
                }
                var owner = clients.computeIfAbsent(client, _ -> new Client());
                owner.waiting.remove(waiter);
                if (owner.waiting.isEmpty()) {
                    turns.remove(owner);
                }
                resize(0);
                return false;
            }
        }

        /// Returns true if another client waits for memory such as this.
        public boolean delaysOthers() {
            synchronized (FairMemory.this) {
                for (var other : turns) {
                    var next = other.waiting.element();
                    if (bytes > 0
                            && !next.reservation().client.equals(client)
                            && isInShare(next.reservation(), next.bytes())
                            && (isExhausted || bytes > shareBytes)) {
                        return true;
                    }
                }
                return false;
            }
        }

        @Override
        public void close() {
            resize(0);
        }
    }

    /// Returns the number of requests that wait.
    public synchronized int waiters() {
        return turns.stream().mapToInt(client -> client.waiting.size()).sum();
    }

    private long chargeOf(long bytes) {
        return bytes == 0 ? 0 : Math.clamp(bytes, chargeBytesMin, shareBytes);
    }

    private long growthOf(Reservation reservation, long bytes) {
        return chargeOf(bytes) - chargeOf(reservation.bytes);
    }

    private boolean isInShare(Reservation reservation, long bytes) {
        var owner = clients.get(reservation.client);
        return (owner == null ? 0 : owner.chargedBytes) + growthOf(reservation, bytes)
                <= shareBytes;
    }

    private boolean isAllowed(Reservation reservation, long bytes) {
        return isInShare(reservation, bytes)
                && (bytes <= shareBytes || reservation.bytes > shareBytes || oversized == 0);
    }

    private boolean fits(Reservation reservation, long bytes) {
        return chargedBytes + growthOf(reservation, bytes) <= SHARES * shareBytes;
    }

    private void set(Reservation reservation, long bytes) {
        long growth = growthOf(reservation, bytes);
        var owner = clients.computeIfAbsent(reservation.client, _ -> new Client());
        owner.chargedBytes += growth;
        chargedBytes += growth;
        oversized += (bytes > shareBytes ? 1 : 0) - (reservation.bytes > shareBytes ? 1 : 0);
        account.reserve(bytes - reservation.bytes);
        reservation.bytes = bytes;
        if (owner.chargedBytes == 0 && owner.waiting.isEmpty()) {
            clients.remove(reservation.client);
        }
    }

    /// A client that waits only for its own requests, or for an oversized one, delays no other.
    private void grant() {
        isExhausted = false;
        for (var next = turns.iterator(); next.hasNext() && !isExhausted; ) {
            var client = next.next();
            var waiter = client.waiting.element();
            if (!isAllowed(waiter.reservation(), waiter.bytes())) {
                continue;
            }
            isExhausted = !fits(waiter.reservation(), waiter.bytes());
            if (!isExhausted) {
                client.waiting.remove();
                turns.remove(client);
                if (!client.waiting.isEmpty()) {
                    turns.add(client);
                }
                set(waiter.reservation(), waiter.bytes());
                waiter.granted().countDown();
                next = turns.iterator();
            }
        }
    }
}

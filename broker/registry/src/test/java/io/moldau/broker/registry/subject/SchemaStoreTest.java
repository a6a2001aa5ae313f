package io.moldau.broker.registry.subject;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.moldau.broker.registry.format.Deadline;
import io.moldau.env.Clock;
import io.moldau.env.MemoryAccount;
import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.CommittedOffsets;
import io.moldau.metadata.MetadataCommand;
import io.moldau.metadata.MetadataStore;
import io.moldau.metadata.Outcome;
import io.moldau.metadata.Role;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class SchemaStoreTest {
    private static final int MB = 1 << 20;

    private final Quorum quorum = new Quorum();
    private final MemoryAccount account = new MemoryAccount(12 * MB);
    private final SchemaStore node = new SchemaStore(quorum, account, Clock.system());
    private final CompletableFuture<String> released = new CompletableFuture<>();
    private final Semaphore running = new Semaphore(0);
    private final List<Thread> threads = new ArrayList<>();

    private static final class Quorum implements MetadataStore {
        final AtomicInteger barriers = new AtomicInteger();
        volatile boolean hasMajority = true;

        @Override
        public ClusterImage image() {
            return ClusterImage.empty();
        }

        @Override
        public CommittedOffsets offsets() {
            throw new UnsupportedOperationException();
        }

        @Override
        public CompletableFuture<?> barrier() {
            barriers.incrementAndGet();
            return hasMajority ? CompletableFuture.completedFuture("") : new CompletableFuture<>();
        }

        @Override
        public CompletableFuture<Outcome> submit(Role role, MetadataCommand command) {
            throw new UnsupportedOperationException();
        }

        @Override
        public boolean hasLeader() {
            return hasMajority;
        }

        @Override
        public long failoverMs() {
            return 1;
        }
    }

    @AfterEach
    void releasesAllMemory() throws InterruptedException {
        released.complete("");
        for (var thread : threads) {
            thread.join();
        }
        assertThat(account.usedBytes()).isZero();
    }

    private SchemaStore of(String client) {
        return node.forRequest(client, true);
    }

    private void startSlowChecks(String client, int count, long bytes) {
        for (int i = 0; i < count; i++) {
            var subject = client + i;
            var store = of(client);
            Function<Deadline, String> slow =
                    deadline -> {
                        deadline.hold(bytes);
                        running.release();
                        return released.join();
                    };
            threads.add(
                    Thread.startVirtualThread(
                            () -> store.changing(subject, _ -> store.checking(slow))));
        }
    }

    @Test
    void slowChecksDelayNeitherLookupsNorTheChangesOfOtherClients() throws InterruptedException {
        startSlowChecks("a", 300, 0);
        running.acquire(2);
        var other = of("b");

        assertThat(of("a").<String>parsing(_ -> "found")).isEqualTo("found");
        assertThat(other.<String>changing("b", _ -> other.checking(_ -> "done"))).isEqualTo("done");
        assertThat(running.availablePermits()).isZero();
    }

    @Test
    void largeChecksAreCountedAndRunOneAtATimeBesideSmallOnes() throws InterruptedException {
        startSlowChecks("a", 2, 10 * MB);
        startSlowChecks("b", 2, 10 * MB);
        running.acquire();

        assertThat(of("a").<String>checking(_ -> "small")).isEqualTo("small");
        assertThat(account.usedBytes()).isBetween(10L * MB, 21L * MB);
        assertThat(running.availablePermits()).isZero();
    }

    @Test
    void workThatNeedsTooMuchOfTheHeapIsRejected() {
        Function<Deadline, String> huge =
                deadline -> {
                    deadline.hold(73 * MB);
                    return "";
                };

        assertThatThrownBy(() -> of("a").parsing(huge)).hasMessageContaining("72 MB of memory");
    }

    @Test
    void withoutAMajorityOnlyTheFirstReadWaitsAndNothingIsChecked() {
        quorum.hasMajority = false;
        var requests = List.of(of("a"), of("a"));

        requests.forEach(SchemaStore::current);

        assertThat(requests).allMatch(SchemaStore::mayLag);
        assertThat(quorum.barriers).hasValue(1);
        assertThatThrownBy(() -> requests.getFirst().checking(_ -> ""))
                .hasMessageContaining("majority");
    }

    @Test
    void aReadIsCurrentAgainAsSoonAsThereIsALeader() {
        quorum.hasMajority = false;
        var _ = of("a").current();
        quorum.hasMajority = true;
        var request = of("a");

        var _ = request.current();
        var _ = request.changing("a", _ -> request.current());

        assertThat(request.mayLag()).isFalse();
        assertThat(quorum.barriers).hasValue(2);
    }
}

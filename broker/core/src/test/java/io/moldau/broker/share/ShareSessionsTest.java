package io.moldau.broker.share;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.env.MemoryAccount;
import io.moldau.metadata.PartitionId;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;

class ShareSessionsTest {
    private final List<String> released = new ArrayList<>();
    private final List<Runnable> connectionEndTasks = new ArrayList<>();
    private final MemoryAccount account = MemoryAccount.unlimited();
    private final ShareSessions sessions =
            new ShareSessions(
                    /* maxSessions= */ 2,
                    /* maxPartitions= */ 15,
                    /* maxSessionPartitions= */ 10,
                    account,
                    session -> released.add(session.memberId()));

    private static Set<PartitionId> partitions(int from, int to) {
        return IntStream.range(from, to)
                .mapToObj(index -> new PartitionId(new Uuid(1, 1), index))
                .collect(Collectors.toSet());
    }

    private static Errors errorOf(ShareSessions.Lookup lookup) {
        return lookup instanceof ShareSessions.Lookup.Rejected rejected
                ? rejected.error()
                : Errors.NONE;
    }

    private Errors open(String member, int partitionCount) {
        return errorOf(
                sessions.open(
                        "workers",
                        member,
                        partitions(0, partitionCount),
                        task -> {
                            connectionEndTasks.add(task);
                            return () -> {};
                        }));
    }

    @Test
    void aSessionBeyondTheMemoryIsRejectedAndHoldsNone() {
        assertThat(open("a", 5)).isEqualTo(Errors.NONE);
        account.setLimitBytes(account.usedBytes());

        assertThat(open("b", 1)).isEqualTo(Errors.SHARE_SESSION_LIMIT_REACHED);

        connectionEndTasks.forEach(Runnable::run);
        assertThat(account.usedBytes()).isZero();
    }

    @Test
    void sessionCannotAccumulatePartitions() {
        open("a", 10);

        var result = sessions.advance("workers", "a", 1, partitions(10, 11), Set.of());

        assertThat(errorOf(result)).isEqualTo(Errors.SHARE_SESSION_LIMIT_REACHED);
        assertThat(released).containsExactly("a");
        assertThat(sessions.size()).isZero();
    }

    @Test
    void nodeLimitsRejectOnlyTheNewSession() {
        assertThat(List.of(open("a", 10), open("b", 6), open("c", 5), open("d", 0)))
                .containsExactly(
                        Errors.NONE,
                        Errors.SHARE_SESSION_LIMIT_REACHED,
                        Errors.NONE,
                        Errors.SHARE_SESSION_LIMIT_REACHED);
    }

    @Test
    void endOfAReplacedSessionsConnectionReleasesNothing() {
        open("a", 1);
        open("a", 1);

        connectionEndTasks.getFirst().run();
        assertThat(released).isEmpty();

        connectionEndTasks.getLast().run();
        assertThat(released).containsExactly("a");
    }
}

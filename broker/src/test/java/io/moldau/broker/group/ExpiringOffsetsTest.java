package io.moldau.broker.group;

import static io.moldau.broker.group.ClassicGroupClient.resultOf;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.shard.Shards;
import io.moldau.env.Clock;
import io.moldau.metadata.MetadataCommand.CommitOffsets;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Offsets are retained for a week, and those that expire within a day are reported.
class ExpiringOffsetsTest {
    private static final long SIX_DAYS_MS = TimeUnit.DAYS.toMillis(6);
    private static final long MINUTE_MS = 60_000;

    private final AtomicLong aheadMs = new AtomicLong();
    private final Clock clock =
            new Clock() {
                @Override
                public long wallMs() {
                    return Clock.system().wallMs() + aheadMs.get();
                }

                @Override
                public long monotonicNanos() {
                    return Clock.system().monotonicNanos();
                }
            };
    private final Shards shards = Shards.start(1, "test-group", clock);
    private final InMemoryMetadataStore store = new InMemoryMetadataStore();
    private final GroupCoordinator groups =
            new GroupCoordinator(
                    1,
                    shards,
                    store,
                    GroupCoordinatorSettings.defaults().withInitialRebalanceDelayMs(0),
                    clock);
    private ClassicGroupClient client;

    @BeforeEach
    void commitOnce() {
        store.withOffsetsTopic(1);
        groups.start();
        client = new ClassicGroupClient(groups, clock, store.withTopic("t", 3));
        var commit = new CommitOffsets("orders", clock.wallMs(), -1, client.topics(42, -1), -1);
        resultOf(groups.commit(commit, "", Optional.empty(), -1, true));
    }

    @AfterEach
    void close() {
        groups.close();
        shards.close();
    }

    private List<UpcomingOffsetExpiry> expiringAfter(long elapsedMs) {
        aheadMs.set(elapsedMs);
        groups.expireOffsets();
        for (int round = 0; round < 3; round++) {
            shards.all().forEach(shard -> resultOf(CompletableFuture.runAsync(() -> {}, shard)));
        }
        return resultOf(groups.expiringOffsets());
    }

    @Test
    void areReportedOnTheLastDay() {
        var before = expiringAfter(SIX_DAYS_MS - MINUTE_MS);

        var reported = expiringAfter(SIX_DAYS_MS + MINUTE_MS);

        assertThat(before).isEmpty();
        assertThat(reported)
                .singleElement()
                .satisfies(expiry -> {
                    assertThat(expiry.groupId()).isEqualTo("orders");
                    assertThat(expiry.offsets()).isEqualTo(1);
                    assertThat(expiry.expiresInMs())
                            .isBetween(
                                    TimeUnit.DAYS.toMillis(1) - 2 * MINUTE_MS,
                                    TimeUnit.DAYS.toMillis(1) - MINUTE_MS);
                });
    }

    @Test
    void areNoLongerReportedOnceAMemberSubscribes() {
        var before = expiringAfter(SIX_DAYS_MS + MINUTE_MS);

        resultOf(client.sync("orders", resultOf(client.join("orders", 10_000))));

        assertThat(before).hasSize(1);
        assertThat(resultOf(groups.expiringOffsets())).isEmpty();
    }
}

package io.moldau.broker.group;

import static io.moldau.broker.group.ClassicGroupClient.resultOf;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.metadata.MetadataCommand.CommitOffsets;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Offsets are retained for a week, and those that expire within a day are reported.
class ExpiringOffsetsTest {
    private static final long SIX_DAYS_MS = TimeUnit.DAYS.toMillis(6);
    private static final long MINUTE_MS = 60_000;

    @AutoClose private final GroupCoordinatorFixture fixture = new GroupCoordinatorFixture(1, 3);
    private final GroupCoordinator groups = fixture.start(1);
    private final ClassicGroupClient client = fixture.client(groups);

    @BeforeEach
    void commitOnce() {

        var commit =
                new CommitOffsets("orders", fixture.clock.wallMs(), -1, client.topics(42, -1), -1);
        resultOf(groups.commit(commit, "", Optional.empty(), -1, true));
    }

    private List<UpcomingOffsetExpiry> expiringAfter(long elapsedMs) {
        fixture.expireOffsets(elapsedMs, groups);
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

package io.moldau.broker.backup.create;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.metadata.backup.Backups;
import io.moldau.proto.backup.Backup;
import io.moldau.proto.backup.BackupRequest;
import io.moldau.proto.backup.BackupState;
import io.moldau.proto.backup.Verification;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class RetentionTest {
    private static final long MINUTE_MS = 60_000;
    private static final long WEEK_MS = 7 * 24 * 60 * MINUTE_MS;

    private static Backup.Builder scheduled(long minute) {
        return Backup.newBuilder()
                .setNumber(minute)
                .setBegunMs(minute * MINUTE_MS)
                .setCompletedMs(minute * MINUTE_MS)
                .setRequest(BackupRequest.newBuilder().setScheduled(true));
    }

    private static Backups apply(Backups backups, long nowMs) {
        var next = Retention.next(backups, WEEK_MS, 20 * MINUTE_MS, nowMs);
        return next.isEmpty() ? backups : apply(backups.without(next.get().getNumber()), nowMs);
    }

    @Test
    void backupsWithGapsOrDamageDoNotReplaceTheLastCompleteOne() {
        var damage = Verification.newBuilder().addDamagedNumbers(3).addDamagedNumbers(4);
        var backups = Backups.EMPTY.with(BackupState.newBuilder().setVerification(damage));
        for (int i = 1; i <= 6; i++) {
            backups = backups.with(scheduled(i).setGapCount(i > 4 ? 1 : 0).build());
        }

        assertThat(apply(backups, 2 * WEEK_MS).byNumber()).containsOnlyKeys(2L, 4L, 6L);
    }

    @Test
    void aBackupEachMinuteThinsOutTheOlderScheduledOnes() {
        var backups =
                Backups.EMPTY.with(scheduled(2).clearRequest().build()).with(scheduled(1).build());
        long last = Backups.BACKUPS_MAX + 200;

        for (long minute = 3; minute <= last; minute++) {
            backups = backups.with(scheduled(minute).build());
            backups =
                    minute < Retention.THINNED_ABOVE ? backups : apply(backups, minute * MINUTE_MS);
        }

        var kept = List.copyOf(backups.byNumber().keySet());
        assertThat(kept).hasSize(Retention.THINNED_ABOVE).startsWith(1L, 2L);
        assertThat(backups.byNumber().tailMap(last - 1_000, false)).hasSize(1_000);
        assertThat(IntStream.range(1, kept.size()).mapToLong(i -> kept.get(i) - kept.get(i - 1)))
                .allMatch(interval -> interval <= 3);
    }
}

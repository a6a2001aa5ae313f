package io.moldau.broker.disk;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.quota.HandClock;
import io.moldau.env.Disk;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class DiskWatchTest {
    private static final long RESERVE_BYTES = 100_000;

    @TempDir Path folder;

    /// Without a reserve, a disk that fills up in a node's first seconds halts the node at the next
    /// quorum election.
    @Test
    void aNodeOfSeveralHoldsItsReserveFromItsFirstLookOn() {
        // when
        lookOnce(false);

        // then
        assertThat(folder.resolve(Reserve.NAME)).hasSize(RESERVE_BYTES);
    }

    @Test
    void aNodeThatIsTriedAloneWritesNoReserveAtFirst() {
        // when
        lookOnce(true);

        // then
        assertThat(folder.resolve(Reserve.NAME)).doesNotExist();
    }

    private void lookOnce(boolean alone) {
        var dir = DataDir.withoutLogs(folder, Disk.system(), Watermarks.NONE, RESERVE_BYTES);
        var looked = new CompletableFuture<Boolean>();
        try (var _ =
                DiskWatch.start(
                        List.of(dir),
                        new HandClock(),
                        () -> alone,
                        _ -> {},
                        () -> looked.complete(true))) {
            looked.orTimeout(20, TimeUnit.SECONDS).join();
        }
    }
}

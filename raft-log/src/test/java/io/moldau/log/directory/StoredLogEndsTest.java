package io.moldau.log.directory;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.env.sim.DiskFault;
import io.moldau.env.sim.SimDisk;
import io.moldau.log.LogConfig;
import io.moldau.log.LogFixture;
import io.moldau.log.TestLogs;
import java.nio.file.Path;
import java.util.List;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;

class StoredLogEndsTest {
    private static final Path ROOT = Path.of("/sim");
    private static final LogName ORDERS = new LogName(LogFixture.ORDERS, LogFixture.ORDERS_ID);

    @Test
    void predictsTheEndThatRecoveryFindsAfterAMachineCrash() {
        for (int seed = 0; seed < 100; seed++) {
            // given
            var disk = new SimDisk(seed).mount(ROOT);
            List.of(DiskFault.values()).forEach(disk::with);
            var fixture =
                    new LogFixture(ROOT, disk, LogConfig.defaults().with("segment.bytes", "400"));
            fixture.append(10, 3);
            TestLogs.flush(fixture.log);
            fixture.directory().checkpoint();
            fixture.append(seed % 12, 3);
            disk.crash();

            // when
            var ends = new StoredLogEnds(disk, List.of(ROOT));
            var end = ends.endOffset(ORDERS, Long.MAX_VALUE);

            // then
            assertThat(ends.endOffset(ORDERS, 7)).hasValue(7);
            fixture.open();
            assertThat(end).as("seed %s", seed).hasValue(fixture.log.logEndOffset());
        }
    }

    @Test
    void theLogOfAnEarlierTopicWithTheSameNameDoesNotCount() {
        var disk = new SimDisk(1);
        try (var fixture = new LogFixture(ROOT, disk, LogConfig.defaults())) {
            fixture.append(2, 3);
        }

        var end =
                new StoredLogEnds(disk, List.of(ROOT))
                        .endOffset(new LogName(LogFixture.ORDERS, new Uuid(1, 2)), 5);

        assertThat(end).hasValue(0);
    }
}

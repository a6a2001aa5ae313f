package io.moldau.env;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

@EnabledOnOs(OS.LINUX)
class LinuxCallsTest {
    /// The index of the nice value among the fields that follow the command in `stat`.
    private static final int NICE_FIELD = 16;

    @TempDir Path directory;

    private static int niceOfThisThread() throws IOException {
        var stat = Files.readString(Path.of("/proc/thread-self/stat"));
        return Integer.parseInt(
                stat.substring(stat.lastIndexOf(')') + 2).split(" ", -1)[NICE_FIELD]);
    }

    /// A call that fails ends the loop.
    @Test
    void writesBackEveryStep() throws IOException {
        var file = Files.write(directory.resolve("log"), new byte[3 * 4096]);
        var positions = new ArrayList<Long>();

        LinuxCalls.writeBack(file, 4096, at -> positions.add(at) && at < 3 * 4096);

        assertThat(positions).containsExactly(0L, 4096L, 8192L, 12288L);
    }

    @Test
    void syncsAFileSystemOnlyIfTheKernelReportsItsErrors() {
        assertThat(List.of("5.17.0", "6.1.0-18-amd64")).allMatch(LinuxCalls::reportsSyncErrors);
        assertThat(List.of("5.15.0-1", "4.18.0", "unknown"))
                .noneMatch(LinuxCalls::reportsSyncErrors);
        assertThat(LinuxCalls.syncFileSystem(directory.resolve("missing"))).isFalse();
        assertThat(LinuxCalls.syncFileSystem(directory))
                .isEqualTo(LinuxCalls.reportsSyncErrors(System.getProperty("os.version")));
    }

    @Test
    void theThreadsOfAComputePoolHaveALowerPriority() throws Exception {
        int before = niceOfThisThread();

        try (var pool = DaemonThreads.computePool("test", 1)) {
            assertThat(pool.submit(LinuxCallsTest::niceOfThisThread).get())
                    .isEqualTo(Math.min(19, before + 5));
        }

        assertThat(niceOfThisThread()).isEqualTo(before);
    }

    @Test
    void theThreadsOfATransferPoolHaveTheLowestPriority() throws Exception {
        int before = niceOfThisThread();

        try (var pool = DaemonThreads.transferPool("test", 1, 1)) {
            assertThat(pool.submit(LinuxCallsTest::niceOfThisThread).get())
                    .isEqualTo(Math.min(19, before + 10));
        }
    }
}

package io.moldau.chaos.run;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

@EnabledOnOs(OS.LINUX)
class ProcessStatsTest {
    @Test
    void aProcessIsStoppedOnlyAfterTheSignal() throws Exception {
        var process = new ProcessBuilder("cat").start();
        try {
            assertThat(ProcessStats.isStopped(process.pid())).isFalse();

            new ProcessBuilder("kill", "-STOP", Long.toString(process.pid())).start().waitFor();

            await().until(() -> ProcessStats.isStopped(process.pid()));
        } finally {
            process.destroyForcibly();
        }
    }
}

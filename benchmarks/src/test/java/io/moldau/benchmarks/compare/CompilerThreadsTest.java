package io.moldau.benchmarks.compare;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CompilerThreadsTest {
    @TempDir Path tasks;

    private void addThread(int id, String name) throws IOException {
        Files.writeString(
                Files.createDirectory(tasks.resolve(Integer.toString(id))).resolve("stat"),
                id + " (" + name + ") S 1 1 1 0 -1 64 9 0 0 0 100 25 7 7 20 0");
    }

    @Test
    void sumsBothCompilersAndSkipsOtherAndEndedThreads() throws IOException {
        addThread(1, "C1 CompilerThre");
        addThread(2, "C2 CompilerThre");
        addThread(3, "GC Thread#0");
        Files.createDirectory(tasks.resolve("4"));

        assertThat(CompilerThreads.cpuSeconds(tasks)).isEqualTo(2.5);
    }

    @Test
    void processWithoutCompilersIsAnError() throws IOException {
        addThread(1, "sh");

        assertThatThrownBy(() -> CompilerThreads.cpuSeconds(tasks))
                .hasMessageContaining("no JIT compiler thread");
    }
}

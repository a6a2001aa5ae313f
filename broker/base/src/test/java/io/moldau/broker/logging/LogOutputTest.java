package io.moldau.broker.logging;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LogOutputTest {
    /// Simulates a system without `/proc`, such as macOS, where a service manager starts the node.
    @Test
    void isNotATerminalWithoutProcAndWithoutAConsole(@TempDir Path emptyDirectory) {
        assertThat(LogOutput.isTerminal(emptyDirectory.resolve("fd/2"))).isFalse();
    }
}

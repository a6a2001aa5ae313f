package io.moldau.broker.logging;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class OutputTest {
    /// Simulates a system without `/proc`, such as macOS, where a service manager starts the node.
    @Test
    void isNoTerminalWhereTheSystemCannotSayAndNobodyIsAtOne(@TempDir Path nothing) {
        assertThat(Output.isTerminal(nothing.resolve("fd/2"))).isFalse();
    }
}

package io.moldau.chaos.run;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class OrphanKillerTest {
    /// Closing ends the input of the watcher, as the death of this process does.
    private static int exitStatusAfterClosing(OrphanKiller killer) throws Exception {
        var process = new ProcessBuilder("cat").start();
        killer.watch(process);
        killer.close();
        return process.waitFor();
    }

    @Test
    void sendsSigkillByDefault() throws Exception {
        assertThat(exitStatusAfterClosing(new OrphanKiller())).isEqualTo(128 + 9);
    }

    @Test
    void sendsSigtermToAProcessThatHasChildrenToStop() throws Exception {
        assertThat(exitStatusAfterClosing(OrphanKiller.withSigterm())).isEqualTo(128 + 15);
    }
}

package io.moldau.chaos.soak;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.moldau.chaos.run.BrokerProcess;
import io.moldau.chaos.run.ExitedAtStartException;
import io.moldau.cli.common.CliException;
import io.moldau.env.FreePorts;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class StartFailureTest {
    @TempDir private Path home;

    private CliException failureOf(String script) {
        var broker =
                BrokerProcess.of(BrokerProcess.Launch.of(Path.of("sh"), home, FreePorts.next()));
        broker.launch(List.of("sh", "-c", script), Map.of());
        var exit = catchThrowableOfType(ExitedAtStartException.class, broker::awaitServing);
        return new StartFailure(exit.broker()).toCliException();
    }

    @Test
    void aRejectedSettingKeepsItsStatusAndReason() {
        var failure = failureOf("echo starting; echo 'moldau: Invalid value abc.'; exit 3");

        assertThat(failure).hasMessage("A node did not start: Invalid value abc.");
        assertThat(failure.exitStatus()).isEqualTo(3);
    }

    @Test
    void aLackOfMemoryIsNotTakenForARejectedSetting() {
        var failure =
                failureOf("echo Terminating due to java.lang.OutOfMemoryError: Java heap; exit 3");

        assertThat(failure).hasMessageContainingAll("status 3 (out of memory)", "broker-1.log");
        assertThat(failure.exitStatus()).isOne();
    }
}

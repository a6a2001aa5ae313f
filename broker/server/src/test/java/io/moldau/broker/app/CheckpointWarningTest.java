package io.moldau.broker.app;

import static io.moldau.log.layout.OffsetCheckpoint.HIGH_WATERMARKS;
import static io.moldau.log.layout.OffsetCheckpoint.RECOVERY_POINTS;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.env.Clock;
import io.moldau.log.directory.LogDirectory;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CheckpointWarningTest {
    @TempDir Path data;

    @Test
    void anEmptyCheckpointIsCorruptOnlyIfItWasSynced() throws IOException {
        Files.createFile(data.resolve(HIGH_WATERMARKS));
        Files.createFile(data.resolve(RECOVERY_POINTS));
        var log = new ByteArrayOutputStream();
        var original = System.err;
        System.setErr(new PrintStream(log, true, UTF_8));

        try {
            LogDirectory.open(data, Clock.system(), 16).close();
        } finally {
            System.setErr(original);
        }

        assertThat(log.toString(UTF_8).lines())
                .filteredOn(line -> line.contains("ignoring corrupt checkpoint file"))
                .singleElement()
                .asString()
                .contains(RECOVERY_POINTS);
    }
}

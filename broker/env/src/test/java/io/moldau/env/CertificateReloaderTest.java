package io.moldau.env;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.helpers.NOPLogger;

class CertificateReloaderTest {
    @Test
    void invalidFilesAreReadAgainOnlyAfterAPauseOrAChange(@TempDir Path directory)
            throws IOException {
        var file = Files.writeString(directory.resolve("node.pem"), "valid");
        var clock = new ManualClock();
        var reloader = new CertificateReloader(NOPLogger.NOP_LOGGER, "SSL", List.of(file), clock);
        var reads = new ArrayList<String>();
        CertificateReloader.Reload reload =
                () -> {
                    reads.add(Files.readString(file));
                    throw new GeneralSecurityException("no certificate");
                };

        Files.writeString(file, "invalid");
        reloader.reloadIfChanged(reload);
        reloader.reloadIfChanged(reload);
        assertThat(reads).containsExactly("invalid");

        clock.advance(CertificateReloader.RETRY_PAUSE.toMillis());
        reloader.reloadIfChanged(reload);
        Files.writeString(file, "another content");
        reloader.reloadIfChanged(reload);
        assertThat(reads).containsExactly("invalid", "invalid", "another content");
    }
}

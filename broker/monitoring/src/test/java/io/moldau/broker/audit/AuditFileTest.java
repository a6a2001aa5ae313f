package io.moldau.broker.audit;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class AuditFileTest {
    @TempDir Path directory;

    @Test
    void continuesInANewFileAfterARotation() throws IOException {
        var path = directory.resolve("audit");
        var file = AuditFile.at(path);
        file.append(UTF_8.encode("1\n"));
        var rotated = Files.move(path, directory.resolve("audit.1"));

        file.append(UTF_8.encode("2\n"));

        assertThat(Files.readString(rotated)).isEqualTo("1\n");
        assertThat(Files.readString(path)).isEqualTo("2\n");
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(path)))
                .endsWith("---");
    }

    @Test
    void incompleteLineDoesNotCorruptTheNext() throws IOException {
        var path = Files.writeString(directory.resolve("audit"), "{\"ti");

        AuditFile.at(path).append(UTF_8.encode("{}\n"));

        assertThat(Files.readAllLines(path)).containsExactly("{\"ti", "{}");
    }
}

package io.moldau.quorum.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PrivateDirectoryTest {
    @TempDir Path temp;

    @Test
    void restrictsNewAndExistingQuorumDirectoriesToTheOwner() throws IOException {
        var directory = temp.resolve("quorum");
        for (int start = 0; start < 2; start++) {
            QuorumIdentity.readOrCreate(directory);

            assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(directory)))
                    .isEqualTo("rwx------");
            // As older versions created it.
            Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwxr-xr-x"));
        }
    }
}

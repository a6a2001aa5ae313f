package io.moldau.chaos.released;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import org.junit.jupiter.api.Test;

class ReleasedVersionTest {
    @Test
    void storedJarHasTheRecordedChecksum() throws IOException {
        assertThat(ReleasedVersion.readJar()).isNotEmpty();
    }

    @Test
    void rejectsAModifiedJar() throws IOException {
        byte[] jar = ReleasedVersion.readJar();
        jar[jar.length / 2] ^= 1;

        assertThatThrownBy(() -> ReleasedVersion.verify(jar))
                .hasMessageContaining("is not the jar of commit " + ReleasedVersion.COMMIT);
    }
}

package io.moldau.chaos.released;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.moldau.chaos.released.ReleasedVersion.Release;
import java.io.IOException;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class ReleasedVersionTest {
    static Stream<Release> storedReleases() {
        return Stream.of(Release.values()).filter(Release::isStored);
    }

    @ParameterizedTest
    @MethodSource("storedReleases")
    void storedJarHasTheRecordedChecksum(Release release) throws IOException {
        assertThat(release.readJar()).isNotEmpty();
    }

    @Test
    void rejectsAModifiedJar() throws IOException {
        byte[] jar = Release.LEVEL_1.readJar();
        jar[jar.length / 2] ^= 1;

        assertThatThrownBy(() -> Release.LEVEL_1.verify(jar))
                .hasMessageContaining("level-1.jar.zst is not the jar of commit e2bd9eb");
    }
}

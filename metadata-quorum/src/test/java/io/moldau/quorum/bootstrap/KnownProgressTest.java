package io.moldau.quorum.bootstrap;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.Images;
import io.moldau.quorum.bootstrap.DiscoveryResponse.MemberProgress;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class KnownProgressTest {
    private final ClusterImage first = Images.after(Images.node(1, 5, null), Images.cluster(0));
    private final Uuid member = first.node(1).directoryId();

    @TempDir Path directory;

    private KnownProgress open() {
        return new KnownProgress(directory, Uuid.randomUuid());
    }

    private void store(ClusterImage image, long commitIndex) {
        var known = open();
        known.update(image, Map.of(member, commitIndex));
        known.store();
    }

    @Test
    void keepsTheLatestProgressAcrossARestartThatReplaysTheLog() {
        var later = Images.after(Images.node(1, 8, null), Images.cluster(0));
        store(later, 100);

        var restarted = open();
        assertThat(restarted.load()).isTrue();
        restarted.update(first, Map.of());

        assertThat(restarted.of(member))
                .contains(new MemberProgress(member, later.node(1).incarnation(), 100));
    }

    @Test
    void ignoresAFileWithAChangedDigit() throws IOException {
        store(first, 100);
        var file = directory.resolve("members.properties");
        Files.writeString(file, Files.readString(file).replace(",100,", ",900,"));

        var restarted = open();

        assertThat(restarted.load()).isFalse();
        assertThat(restarted.all()).isEmpty();
    }
}

package io.moldau.broker.app.directory;

import static io.moldau.broker.app.DataFixture.createAndFill;
import static io.moldau.broker.app.DataFixture.start;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Starts a node on a directory with the modes that version 0.5.0 left.
class DirectoryModesTest {
    @TempDir Path parent;
    private Path data;
    private Path segment;
    private List<Path> earlierFiles;

    @BeforeEach
    void createOpenDirectory() throws Exception {
        data = parent.resolve("data");
        segment = data.resolve("orders-0/00000000000000000000.log");
        try (var node = start(data)) {
            createAndFill(node, "orders", "own");
        }
        try (var paths = Files.walk(parent)) {
            for (var path : paths.toList()) {
                chmod(path, Files.isDirectory(path) ? "755" : "644");
            }
        }
        earlierFiles = List.of(segment, data.resolve("meta.properties"));
    }

    private static void chmod(Path path, String mode) throws IOException {
        Files.setAttribute(path, "unix:mode", Integer.parseInt(mode, 8));
    }

    private static String mode(Path path) throws IOException {
        return Integer.toOctalString((int) Files.getAttribute(path, "unix:mode") & 07777);
    }

    private void assertRecordsAreClosed() throws IOException {
        assertThat(mode(segment.getParent())).isEqualTo("750");
        for (var file : earlierFiles) {
            assertThat(mode(file)).as("%s", file).isEqualTo("640");
        }
    }

    @Test
    void aStartClosesTheDirectoryButNotItsParent() throws Exception {
        start(data).close();

        assertThat(mode(data)).isEqualTo("750");
        assertRecordsAreClosed();
        assertThat(mode(parent)).isEqualTo("755");
    }

    @Test
    void aDirectoryWithOtherFilesStaysUsableForThem() throws Exception {
        var photos = Files.createDirectory(data.resolve("photos.2024"));
        chmod(photos, "755");

        start(data).close();

        assertThat(List.of(mode(data), mode(photos))).containsOnly("755");
        assertRecordsAreClosed();
    }

    @Test
    void theRootOfAnotherUserIsNotChanged() throws Exception {
        assumeTrue(Files.getAttribute(data, "unix:uid").equals(0), "only root can give it away");
        Files.setAttribute(data, "unix:uid", 1001);
        chmod(data, "775");

        start(data).close();

        assertThat(mode(data)).isEqualTo("775");
        assertRecordsAreClosed();
    }

    @Test
    void aVolumeOfAGroupStaysWritableForIt() throws Exception {
        chmod(data, "2775");

        start(data).close();

        assertThat(mode(data)).isEqualTo("2770");
    }

    @Test
    void aFileThatKafkaSharesKeepsItsMode() throws Exception {
        var kafka = Files.createLink(parent.resolve("kafka.log"), segment);

        DirectoryModes.restrict(data);

        assertThat(mode(kafka)).isEqualTo("644");
        assertThat(mode(segment.getParent())).isEqualTo("750");
    }

    @Test
    void laterStartsDoNotVisitTheSegments() throws Exception {
        Files.createFile(data.resolve("notes.txt"));
        DirectoryModes.restrict(data);
        chmod(segment, "644");

        DirectoryModes.restrict(data);

        assertThat(mode(segment)).isEqualTo("644");
    }
}

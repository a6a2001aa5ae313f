package io.moldau.benchmarks.compare;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DeletedTopicsTest {
    @TempDir Path data;

    private Path segmentOf(String partition) throws IOException {
        var directory = Files.createDirectory(data.resolve(partition));
        return Files.writeString(directory.resolve("0.log"), "records");
    }

    @Test
    void onlyTheSegmentsOfDeletedPartitionsAreEmptied() throws IOException {
        var deleted = segmentOf("bench-a-0.1f-delete");
        var kept = segmentOf("bench-b-12");
        var internal = segmentOf("__consumer_offsets-0");

        assertThat(DeletedTopics.empty(data, Set.of("bench-b"))).isTrue();

        assertThat(deleted).isEmptyFile();
        assertThat(kept).hasContent("records");
        assertThat(internal).hasContent("records");
    }

    @Test
    void aPartitionThatTheNodeStillHasIsAwaited() throws IOException {
        var pending = segmentOf("bench-a-0");

        assertThat(DeletedTopics.empty(data, Set.of())).isFalse();

        assertThat(pending).hasContent("records");
    }
}

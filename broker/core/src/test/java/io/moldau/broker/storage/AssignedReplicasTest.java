package io.moldau.broker.storage;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class AssignedReplicasTest {
    @TempDir Path directory;

    /// The delay of this list is longer than the time that closing waits.
    @Test
    void closingWritesALongListWithoutItsDelay() throws Exception {
        var file = directory.resolve("assigned-replicas");
        var lines = new StringBuilder("1\n");
        var topicId = new Uuid(1, 1).toString();
        for (int i = 0; i < 150_000; i++) {
            lines.append(topicId).append(' ').append(i).append('\n');
        }
        Files.writeString(file, lines);
        var added = new Uuid(2, 2);

        try (var assigned = AssignedReplicas.open(directory, _ -> true)) {
            assigned.add(new AssignedReplicas.Id(added, 0));
        }

        assertThat(Files.readAllLines(file).contains(added + " 0")).isTrue();
    }
}

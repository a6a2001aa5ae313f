package io.moldau.broker.trash;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.group.InMemoryMetadataStore;
import io.moldau.broker.storage.AssignedReplicas;
import io.moldau.broker.storage.DataDirs;
import io.moldau.broker.storage.LogManager;
import io.moldau.env.Clock;
import io.moldau.log.directory.LogDirectory;
import io.moldau.metadata.FeatureLevel;
import io.moldau.metadata.MetadataCommand.RaiseFeatureLevel;
import io.moldau.metadata.MetadataCommand.RestoreTopic;
import io.moldau.metadata.MetadataCommand.TrashTopic;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class TrashPurgerTest {
    @Test
    void aFormerControllerDoesNotPurgeATopicThatWasRestoredAndDeletedAgain(@TempDir Path path) {
        var store = new InMemoryMetadataStore();
        store.apply(new RaiseFeatureLevel("", FeatureLevel.NEWEST));
        var topicId = store.withTopic("t", 1);
        store.apply(new TrashTopic(topicId, 0, 1));
        var directory = DataDirs.of(LogDirectory.open(path, Clock.system(), 64));
        try (var logs = new LogManager(List.of(directory), AssignedReplicas.inMemory())) {
            store.hold();
            new TrashPurger(() -> Optional.of(store.controllerRole()), store, logs, Clock.system())
                    .check(directory);
            assertThat(store.heldCount()).isOne();
            store.electController();
            store.apply(new RestoreTopic(topicId));
            store.apply(new TrashTopic(topicId, 2, Long.MAX_VALUE));

            store.release();

            assertThat(store.image().trash().contains(topicId)).isTrue();
        }
    }
}

package io.moldau.broker.partition;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// What a leader knows of the compaction of its followers, before it uploads their common records.
class CompactedCopiesTest {
    @TempDir Path root;

    private static boolean mayHaveCompactedCopy(ReplicationTestCluster cluster) {
        return cluster.node(1).onShard(partition -> partition.replica().mayHaveCompactedCopy());
    }

    @Test
    void aFollowerCountsAsCompactedUnlessItSaysOtherwise() {
        try (var cluster = ReplicationTestCluster.ofSmallSegments(root)) {
            cluster.createTopic(1, 2, 3);
            cluster.fill(5);
            assertThat(mayHaveCompactedCopy(cluster)).isFalse();

            cluster.node(3)
                    .onShard(partition -> {
                        partition.log().cleaning().storeExpiredUpTo(2);
                        return true;
                    });
            cluster.node(3).close();
            await().until(() -> mayHaveCompactedCopy(cluster));
            cluster.start(3);
            cluster.fill(1);
            await().until(() -> cluster.node(3).logEndOffset() == 6);

            assertThat(mayHaveCompactedCopy(cluster)).isTrue();
        }
    }
}

package io.moldau.broker.group.consumer;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.metadata.ClusterImage;
import io.moldau.testing.LiveHeap;
import java.lang.ref.WeakReference;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class TopicsSnapshotTest {
    @Test
    void anOutdatedImageIsNotKept() {
        var images = new ArrayList<>(List.of(ClusterImage.empty().at(1)));
        var outdated = new WeakReference<>(images.getFirst());

        var snapshot = TopicsSnapshot.of(images.removeFirst());

        assertThat(LiveHeap.contains(outdated)).isFalse();
        assertThat(snapshot.idOf("orders")).isNull();
    }
}

package io.moldau.broker.partition;

import static io.moldau.broker.partition.Answers.errorOf;
import static io.moldau.broker.partition.Answers.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.disk.FaultyDisk.Order;
import io.moldau.broker.replication.ReplicationSettings;
import java.nio.file.Path;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Checks which thread blocks on the disk when a log is opened. A blocked shard thread would delay
/// all partitions of the shard.
class OpeningAsideTest {
    @TempDir Path root;
    private final Queue<Order> orders = new ConcurrentLinkedQueue<>();
    private ReplicationRig rig;

    @BeforeEach
    void open() {
        rig = new ReplicationRig(root, ReplicationSettings.DEFAULT);
    }

    @AfterEach
    void close() {
        rig.close();
    }

    private List<Order> ofItsShards(int node) {
        return orders.stream().filter(order -> order.thread().startsWith("node-" + node)).toList();
    }

    @Test
    void aNewTopicsFolderIsMadeBesideTheShard() {
        // given
        rig.start(1);
        rig.disk(1).observe(orders::add);

        // when
        rig.createTopic(1);

        // then
        var folder = rig.folder(1).resolve(ReplicationRig.TOPIC + "-0");
        eventually(() -> assertThat(folder.resolve("partition.metadata")).exists());
        eventually(() -> assertThat(rig.node(1).<Long>ask(Partition::logStartOffset)).isZero());
        assertThat(ofItsShards(1)).isEmpty();
    }

    @Test
    void aFollowersLogIsOpenedBesideTheShard() {
        // given
        rig.start(1);
        rig.start(2);
        rig.createTopic(1, 2);
        assertThat(errorOf(rig.node(1).produce(true, "a"))).isEqualTo(Errors.NONE);
        rig.node(2).close();
        rig.fence(2);
        rig.disk(2).observe(orders::add);

        // when
        rig.start(2);

        // then
        eventually(() -> assertThat(rig.metadata().isr()).containsExactly(1, 2));
        assertThat(ofItsShards(2)).filteredOn(order -> order.what().equals("list")).isEmpty();
    }
}

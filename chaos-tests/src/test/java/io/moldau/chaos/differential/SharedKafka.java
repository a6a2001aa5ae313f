package io.moldau.chaos.differential;

import static io.moldau.testing.TestClients.get;
import static org.awaitility.Awaitility.await;

import io.moldau.chaos.run.AcceptanceSupport;
import io.moldau.testing.Prerequisites;
import io.moldau.testing.TestClients;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.kafka.clients.admin.GroupListing;

/// Exclusive use of the Apache Kafka node that the tests of a JVM share. A test finds no groups and
/// only internal topics, and must neither stop the node nor change its settings, users or quotas.
/// The node starts on first use and runs until the JVM exits.
public final class SharedKafka implements AutoCloseable {
    /// Internal topics have one partition and one replica. A member of a streams group gets its
    /// assignment at once, and keeps it without heartbeats.
    static final List<String> SETTINGS =
            List.of(
                    "offsets.topic.num.partitions=1",
                    "offsets.topic.replication.factor=1",
                    "transaction.state.log.num.partitions=1",
                    "transaction.state.log.replication.factor=1",
                    "transaction.state.log.min.isr=1",
                    "share.coordinator.state.topic.num.partitions=1",
                    "share.coordinator.state.topic.replication.factor=1",
                    "share.coordinator.state.topic.min.isr=1",
                    "group.streams.initial.rebalance.delay.ms=0",
                    "group.streams.assignment.interval.ms=0",
                    "group.streams.session.timeout.ms=600000",
                    "group.streams.max.session.timeout.ms=600000");

    private static final AtomicReference<KafkaNodes> IDLE = new AtomicReference<>();
    private static final AtomicInteger STARTS = new AtomicInteger();

    private final KafkaNodes node;

    private SharedKafka(KafkaNodes node) {
        this.node = node;
    }

    /// Takes the node, or starts one without waiting for it.
    public static SharedKafka acquire() {
        var idle = IDLE.getAndSet(null);
        return new SharedKafka(idle == null ? launch() : idle);
    }

    private static KafkaNodes launch() {
        Prerequisites.require(
                Files.isDirectory(AcceptanceSupport.client(KafkaNodes.JARS)),
                "Maven could not download Apache Kafka, which the test requires");
        var name =
                "shared-kafka-%s-%s"
                        .formatted(ProcessHandle.current().pid(), STARTS.incrementAndGet());
        var home =
                AcceptanceSupport.cleanDirectory(AcceptanceSupport.workDirectory().resolve(name));
        var node = KafkaNodes.launch(home, 1, SETTINGS);
        Runtime.getRuntime().addShutdownHook(new Thread(node::close));
        return node;
    }

    /// Waits until the node responds, and returns its port.
    public int awaitServing() {
        return node.awaitServing().getFirst();
    }

    public String bootstrap() {
        return node.bootstrap();
    }

    /// Deletes all groups and topics, so their clients must be closed. If that fails, it stops the
    /// node, and the next test gets a new one.
    @Override
    public void close() {
        boolean isKept = false;
        try {
            deleteGroupsAndTopics();
            isKept = IDLE.compareAndSet(null, node);
        } finally {
            if (!isKept) {
                node.close();
            }
        }
    }

    private void deleteGroupsAndTopics() {
        try (var admin = TestClients.of(bootstrap()).admin()) {
            var groups = get(admin.listGroups().all()).stream().map(GroupListing::groupId).toList();
            get(admin.deleteConsumerGroups(groups).all()); // The request deletes any type of group.
            get(admin.deleteTopics(get(admin.listTopics().names())).all());
            await("Kafka has no topics")
                    .atMost(Duration.ofMinutes(1))
                    .until(() -> get(admin.listTopics().names()).isEmpty());
        }
    }
}

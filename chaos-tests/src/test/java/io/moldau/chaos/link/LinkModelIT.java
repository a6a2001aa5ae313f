package io.moldau.chaos.link;

import io.moldau.chaos.differential.KafkaNodes;
import io.moldau.chaos.run.AcceptanceSupport;
import io.moldau.chaos.run.BrokerProcess;
import io.moldau.testing.Tier;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Runs random migrations ([MigrationModel]) from a Kafka node. `-Dmoldau.link.sequences` sets
/// their number, and `-Dmoldau.link.seed` the first seed.
@Tag(Tier.FULL)
@Timeout(300)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class LinkModelIT {
    private static final List<String> SETTINGS =
            List.of(
                    "authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer",
                    "super.users=User:ANONYMOUS",
                    "auto.create.topics.enable=false",
                    "offsets.topic.replication.factor=1",
                    "offsets.topic.num.partitions=1",
                    "transaction.state.log.replication.factor=1",
                    "transaction.state.log.min.isr=1",
                    "transaction.state.log.num.partitions=1");

    private KafkaNodes kafka;
    private BrokerProcess broker;

    @BeforeAll
    void startNodes() {
        var home =
                AcceptanceSupport.cleanDirectory(
                        AcceptanceSupport.workDirectory().resolve("link-model-kafka"));
        kafka = KafkaNodes.launch(KafkaNodes.JARS, home, 1, SETTINGS, List.of());
        broker = AcceptanceSupport.startBroker("link-model", SETTINGS.toArray(String[]::new));
        kafka.awaitServing();
    }

    @AfterAll
    void stopNodes() {
        try (var _ = kafka) {
            if (broker != null) {
                broker.close();
            }
        }
    }

    static LongStream seeds() {
        long first = Long.getLong("moldau.link.seed", 0);
        return LongStream.range(first, first + Integer.getInteger("moldau.link.sequences", 8));
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void successMeansThatNothingIsMissing(long seed) throws Exception {
        new MigrationModel(
                        new LinkedCluster(kafka.bootstrap()),
                        new LinkedCluster(broker.bootstrap()),
                        seed)
                .run();
    }
}

package io.moldau.chaos.link;

import io.moldau.chaos.run.AcceptanceSupport;
import io.moldau.chaos.run.BrokerProcess;
import io.moldau.testing.Tier;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Runs random migrations ([MigrationModel]) from two Kafka nodes. `-Dmoldau.link.sequences` sets
/// their number, and `-Dmoldau.link.seed` the first seed.
@Timeout(300)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class LinkModelIT {
    private ModelSource source;
    private BrokerProcess broker;

    @BeforeAll
    void startNodes() throws Exception {
        source = new ModelSource();
        broker =
                AcceptanceSupport.startBroker(
                        "link-model", ModelSource.SETTINGS.toArray(String[]::new));
        source.awaitReady();
    }

    @AfterAll
    void stopNodes() {
        try (var _ = source) {
            if (broker != null) {
                broker.close();
            }
        }
    }

    static LongStream seeds() {
        long first = Long.getLong("moldau.link.seed", 2);
        int count = Integer.getInteger("moldau.link.sequences", Tier.runsWholeMatrices() ? 16 : 2);
        return LongStream.range(first, first + count);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void successMeansThatNothingIsMissing(long seed) throws Exception {
        var moldau = new LinkedCluster(broker.bootstrap());
        try (var admin = moldau.admin()) {
            new MigrationModel(source, moldau.sharing(admin), seed).run();
        }
    }
}

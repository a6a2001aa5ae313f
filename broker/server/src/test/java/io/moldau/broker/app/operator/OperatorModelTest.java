package io.moldau.broker.app.operator;

import io.moldau.testing.Tier;
import java.nio.file.Path;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Runs random sequences of an [Operator]. `-Dmoldau.operator.sequences` sets their number, and
/// `-Dmoldau.operator.seed` the first seed.
@Timeout(600)
class OperatorModelTest {
    static LongStream seeds() {
        long first = Long.getLong("moldau.operator.seed", 1);
        int count =
                Integer.getInteger("moldau.operator.sequences", Tier.runsWholeMatrices() ? 16 : 1);
        return LongStream.range(first, first + count);
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    void successMeansThatNothingIsLost(long seed, @TempDir Path directory) throws Exception {
        try (var site = new Site(directory, seed)) {
            site.run(new Operator(site)::run);
        }
    }
}

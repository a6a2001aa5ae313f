package io.moldau.chaos.soak;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.chaos.soak.load.Activity;
import io.moldau.chaos.soak.load.OperationCounts;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.LongFunction;
import java.util.function.LongUnaryOperator;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Runs of synthetic samples, in which each series is a function of the time in seconds.
class SampleAnalysisTest {
    private static final long HOUR = 3_600;
    private static final long MIB = 1 << 20;
    private static final int SEEDS = 50;

    private long seconds = 2 * HOUR;
    private Measure measure = Measure.HEAP;
    private LongUnaryOperator values = _ -> 0;
    private LongUnaryOperator objects = _ -> 0;
    private LongUnaryOperator logEntries = _ -> 0;
    private LongFunction<OperationCounts> topics = time -> new OperationCounts(time, 0, "");

    /// Only the second node, and only the operations on topics, follow the fields of this test.
    private SoakReport report(Random random) {
        var samples = new ArrayList<Sample>();
        for (long time = 10; time <= seconds; time += random.nextInt(5, 16)) {
            var operations = new EnumMap<Activity, OperationCounts>(Activity.class);
            operations.put(Activity.TOPICS, topics.apply(time));
            var usage =
                    usage(
                            values.applyAsLong(time),
                            objects.applyAsLong(time),
                            logEntries.applyAsLong(time));
            samples.add(new Sample(time, List.of(usage(0, 0, 0), usage), operations));
        }
        var analysis = new SampleAnalysis(samples);
        return new SoakReport(analysis, analysis.totals(), analysis.problems(), Path.of("out"));
    }

    private SoakReport report() {
        return report(new Random(1));
    }

    private Sample.Usage usage(long value, long objectCount, long entryCount) {
        var all = new EnumMap<Measure, Long>(Measure.class);
        for (var each : Measure.values()) {
            all.put(each, each == measure ? value : 0);
        }
        var counts =
                new HashMap<>(Map.of("a.B", objectCount, SampleAnalysis.LOG_ENTRY, entryCount));
        counts.values().removeIf(count -> count < ClassHistogram.OBJECTS_MIN);
        return new Sample.Usage(all, counts);
    }

    /// Returns a saw-tooth of 16 MiB with a period of one to ten minutes, plus noise.
    private static LongUnaryOperator sawTooth(Random random) {
        long period = random.nextLong(60, 600);
        long phase = random.nextLong(period);
        return time ->
                30 * MIB
                        + 16 * MIB * ((time + phase) % period) / period
                        + (long) (random.nextGaussian() * MIB / 2);
    }

    private static List<Random> seeds() {
        return LongStream.range(0, SEEDS).mapToObj(Random::new).toList();
    }

    @Test
    void aSawToothIsNotGrowth() {
        for (var random : seeds()) {
            values = sawTooth(random);

            assertThat(report(random).exitStatus()).isZero();
        }
    }

    /// A snapshot every 20,000 entries purges the log's full segments, which have 9,450 entries.
    private static long entriesAt(long time) {
        long written = 95 * time;
        return 5_000 + written - written / 20_000 * 20_000 / 9_450 * 9_450;
    }

    @Test
    void objectsOfTheEntriesThatAPurgeKeepsAreNotGrowth() {
        seconds = HOUR + 20;
        logEntries = SampleAnalysisTest::entriesAt;
        objects = time -> 16_000 + 2 * entriesAt(time);

        assertThat(report().problems()).isEmpty();
    }

    @Test
    void entriesThatNoPurgeRemovesAreGrowth() {
        for (var entries :
                List.<LongUnaryOperator>of(
                        time -> 5_000 + time, time -> entriesAt(time) + 20 * time)) {
            logEntries = entries;

            assertThat(report().problems())
                    .singleElement()
                    .asString()
                    .startsWith("objects of " + SampleAnalysis.LOG_ENTRY + " grew on node 2");
        }
    }

    @Test
    void aLeakIsFoundInAClassThatTheEntriesAlsoUse() {
        logEntries = SampleAnalysisTest::entriesAt;
        objects = time -> 2 * entriesAt(time) + 10 * time;

        assertThat(report().problems())
                .singleElement()
                .asString()
                .startsWith("objects of a.B grew on node 2");
    }

    @Test
    void aLeakOfHalfASawToothPerHourIsFound() {
        for (var random : seeds()) {
            var steady = sawTooth(random);
            values = time -> steady.applyAsLong(time) + 8 * MIB * time / HOUR;

            assertThat(report(random).problems())
                    .singleElement()
                    .asString()
                    .startsWith("heapBytes grew on node 2");
        }
    }

    @Test
    void growthThatEndsInTheFirstHalfPasses() {
        values = time -> 100 * MIB * Math.min(time, HOUR) / HOUR;

        assertThat(report().text()).endsWith("soak: passed");
    }

    @Test
    void aPeakAtTheEndIsNotGrowth() {
        values = time -> time > 2 * HOUR - 300 ? 100 * MIB : MIB;

        assertThat(report().problems()).isEmpty();
    }

    @ParameterizedTest
    @EnumSource
    void eachMeasureFailsIfItGrowsByTwiceItsToleranceInAnHour(Measure growing) {
        measure = growing;
        values = time -> 2 * growing.tolerance() * time / (HOUR - 600);

        var report = report();

        assertThat(report.exitStatus()).isOne();
        assertThat(report.problems())
                .singleElement()
                .asString()
                .startsWith(growing.label() + " grew on node 2");
        assertThat(report.json())
                .startsWith("{\"passed\":false,\"conclusive\":true")
                .containsOnlyOnce("\"grows\":true");
    }

    @Test
    void oneLeakedObjectPerSecondIsFoundAlthoughTheHeapHidesIt() {
        var random = new Random(1);
        var steady = sawTooth(random);
        values = time -> steady.applyAsLong(time) + 24 * time;
        objects = time -> time + random.nextInt(500);

        assertThat(report(random).problems())
                .singleElement()
                .asString()
                .startsWith("objects of a.B grew on node 2");
    }

    @Test
    void aShortRunNeitherPassesNorFailsForGrowth() {
        seconds = 600;
        values = time -> MIB * time;

        var report = report();

        assertThat(report.exitStatus()).isEqualTo(11);
        assertThat(report.json()).startsWith("{\"passed\":false,\"conclusive\":false");
    }

    @Test
    void aLoadThatStopsBeforeTheEndFails() {
        topics = time -> new OperationCounts(Math.min(time, HOUR * 3 / 2), 0, "");

        assertThat(report().problems())
                .singleElement()
                .asString()
                .contains("planned operations of the kind topics");
    }

    @Test
    void aLoadThatNeverRanFailsEvenAShortRun() {
        seconds = 60;
        topics = _ -> new OperationCounts(0, 0, "");

        assertThat(report().problems())
                .containsExactly("no operation of the kind topics completed");
    }

    @Test
    void frequentErrorsFail() {
        topics = time -> new OperationCounts(time, time / 50, "a timeout");

        assertThat(report().problems())
                .singleElement()
                .asString()
                .endsWith("of the kind topics failed, the last with a timeout");
    }

    @Test
    void aHistogramOmitsFillersAndDoesNotListRareClasses() throws Exception {
        var histogram =
                ClassHistogram.parse(
                        """
                        4711:
                         num     #instances         #bytes  class name (module)
                        -------------------------------------------------------
                           1:           200        5000000  [Ljdk.internal.vm.FillerElement; (java.base@25)
                           2:          1000          64000  [B (java.base@25)
                           3:             2             32  a.B
                        Total          1202        5064032
                        """);

        assertThat(histogram).isEqualTo(new ClassHistogram(64_032, Map.of("[B", 1_000L)));
    }
}

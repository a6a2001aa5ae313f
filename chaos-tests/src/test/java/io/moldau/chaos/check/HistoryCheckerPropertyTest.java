package io.moldau.chaos.check;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.chaos.check.Anomaly.Kind;
import io.moldau.chaos.check.RandomHistory.Defect;
import io.moldau.chaos.history.HistoryFormat;
import io.moldau.chaos.history.Operation;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;
import net.jqwik.api.constraints.IntRange;
import net.jqwik.api.constraints.Size;

class HistoryCheckerPropertyTest {
    /// The streaming checker finds the same kinds of anomalies as the pairwise reference checker.
    @Property(tries = 1_000)
    void agreesWithTheNaiveChecker(
            @ForAll long seed,
            @ForAll @IntRange(min = 20, max = 150) int steps,
            @ForAll("formats") HistoryFormat format,
            @ForAll @Size(min = 1, max = 3) Set<Defect> defects) {
        // given
        var history = RandomHistory.of(seed, steps, format, defects);

        // when
        var labels = labelsOfAnomalies(history, format);

        // then
        assertThat(labels)
                .isEqualTo(
                        NaiveHistoryChecker.check(history, format).stream()
                                .map(Kind::label)
                                .collect(Collectors.toSet()));
    }

    /// Few random combinations of defects lead to a cycle.
    @Property(tries = 500)
    void findsTheSameCyclesAsTheNaiveChecker(@ForAll long seed) {
        // given
        var format = HistoryFormat.MOLDAU_2;
        var history = RandomHistory.of(seed, 200, format, Set.of(Defect.READ_BEFORE_COMMIT));

        // when
        var labels = labelsOfAnomalies(history, format);

        // then
        assertThat(labels.contains(Kind.CIRCULAR_READ.label()))
                .isEqualTo(NaiveHistoryChecker.check(history, format).contains(Kind.CIRCULAR_READ));
    }

    @Property(tries = 200)
    void acceptsEveryHistoryOfACorrectBroker(
            @ForAll long seed, @ForAll("formats") HistoryFormat format) {
        // given
        var history = RandomHistory.of(seed, 300, format, Set.of());

        // when
        var labels = labelsOfAnomalies(history, format);

        // then
        assertThat(labels).isEmpty();
    }

    @Provide
    Arbitrary<HistoryFormat> formats() {
        return Arbitraries.of(HistoryFormat.JEPSEN, HistoryFormat.MOLDAU_2);
    }

    private static Set<String> labelsOfAnomalies(List<Operation> history, HistoryFormat format) {
        var checker = new HistoryChecker(List.of());
        checker.setFormat(format);
        history.forEach(checker::accept);
        checker.finish();
        return checker.findings().counts().keySet();
    }
}

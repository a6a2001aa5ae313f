package io.moldau.broker.link.compare;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.proto.link.Comparison;
import io.moldau.proto.link.Subject;
import java.util.List;
import org.junit.jupiter.api.Test;

class ComparisonsTest {
    private final Comparison.Builder report = Comparisons.begin(1, 0);

    @Test
    void acceptsOnlyTheNamedSubjectsAndQuotas() {
        new Findings(report, Subject.ACLS).differs("a");
        new Findings(report, Subject.QUOTAS).differs("b");
        new Findings(report, Subject.END_OFFSETS).unchecked("c");

        var accepted = Comparisons.accept(report, List.of(Subject.ACLS));

        assertThat(Comparisons.namesOf(Comparisons.obstacles(accepted)))
                .containsExactly("end-offsets");
    }

    @Test
    void recordsOfAShorterCopyAreNotEqual() {
        new Findings(report, Subject.END_OFFSETS).differs("behind");

        Comparisons.limitToComparedRecords(report);

        assertThat(Comparisons.namesOf(Comparisons.failures(report.build())))
                .containsExactly("end-offsets", "records", "transactions");
    }

    @Test
    void countsTheDifferencesThatItDoesNotList() {
        for (int i = 0; i < 25; i++) {
            new Findings(report, Subject.TOPICS).differs("x".repeat(10_000));
        }

        assertThat(Comparisons.findingsOf(report.getChecks(0)))
                .hasSize(21)
                .endsWith("and 5 more")
                .allMatch(finding -> finding.length() < 600);
    }
}

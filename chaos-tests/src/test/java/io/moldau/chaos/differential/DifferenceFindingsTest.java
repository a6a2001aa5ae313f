package io.moldau.chaos.differential;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class DifferenceFindingsTest {
    private final List<String> output = new ArrayList<>();
    private final DifferenceFindings findings = new DifferenceFindings(output::add);

    /// Regression test: a difference was counted during its replay but never printed.
    @Test
    void differenceThatDoesNotReproduceIsPrintedButNotCounted() {
        var counted = new ArrayList<Integer>();

        findings.add("kind", "steps", () -> !counted.add(findings.count()), () -> "few");

        assertThat(counted).containsExactly(0);
        assertThat(findings.count()).isZero();
        assertThat(findings.notReproduced()).containsEntry("kind", 1);
        assertThat(output).containsExactly("seen: steps");
    }

    @Test
    void differenceIsPrintedEvenIfItsReplayFails() {
        assertThatIllegalStateException()
                .isThrownBy(() ->
                        findings.add(
                                "kind",
                                "steps",
                                () -> {
                                    throw new IllegalStateException("the node is down");
                                },
                                () -> "few"));

        assertThat(output).containsExactly("seen: steps");
    }

    @Test
    void onlyTheFirstDifferenceOfAKindIsInvestigated() {
        findings.add("kind", "steps", () -> true, () -> "few");
        findings.add("kind", "others", () -> true, () -> "fewer");

        assertThat(findings.all()).containsExactly("few");
        assertThat(output).containsExactly("seen: steps", "found: few");
    }

    @Test
    void differenceThatRecursInAnotherSequenceIsCounted() {
        findings.add("kind", "steps", () -> false, () -> "few");
        findings.add("kind", "others", () -> false, () -> "fewer");

        assertThat(findings.all()).containsExactly("others");
    }
}

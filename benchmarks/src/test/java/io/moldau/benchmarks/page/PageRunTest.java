package io.moldau.benchmarks.page;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PageRunTest {
    private static final List<Section> SECTIONS =
            Stream.of("a", "b", "c").map(PageRunTest::section).toList();

    @TempDir Path directory;
    private final List<String> measured = new ArrayList<>();
    private Setup setup = setup("c1", "build1", 2, false);
    private String failing = "";
    private Runnable duringRun = () -> {};

    private static Section section(String name) {
        return new Section(
                name,
                1,
                List.of(new Invocation(Invocation.Program.COMPARE, List.of(name))),
                (_, _) -> {});
    }

    private static Setup setup(String commit, String build, int cores, boolean smoke) {
        return new Setup("1.0.0", commit, build, "4.4.0", "25", cores, 24, smoke);
    }

    /// Returns a new run on the same directory. A benchmark reports how many have run so far.
    private PageRun run() {
        PageRun.Runner runner =
                (invocation, _) -> {
                    measured.add(invocation.arguments().getFirst());
                    duringRun.run();
                    return measured.getLast().equals(failing)
                            ? Optional.empty()
                            : Optional.of(
                                    "{\"results\": [{\"nodes\": 3, \"metrics\": {\"runs\": %s}}]}"
                                            .formatted(measured.size()));
                };
        var out = new PrintStream(OutputStream.nullOutputStream(), true, StandardCharsets.UTF_8);
        return new PageRun(SECTIONS, new ResultsDirectory(directory), runner, () -> setup, out);
    }

    private List<Double> storedRuns() throws IOException {
        return run().stored().values().stream()
                .map(entry -> entry.outputs().getFirst().moldau("nodes-3", "runs"))
                .toList();
    }

    @Test
    void anInterruptedRunResumesWithTheInterruptedSection() throws Exception {
        duringRun =
                () -> {
                    if (measured.size() == 2) {
                        throw new IllegalStateException("interrupted");
                    }
                };
        assertThatThrownBy(() -> run().measure(SECTIONS)).hasMessage("interrupted");

        run().measure(run().outdated());

        assertThat(measured).containsExactly("a", "b", "b", "c");
        assertThat(storedRuns()).containsExactly(1.0, 3.0, 4.0);
    }

    @Test
    void aFailedSectionStaysMissingAndTheOthersRun() throws Exception {
        failing = "b";

        assertThat(run().measure(SECTIONS)).containsExactly(SECTIONS.get(1));
        assertThat(run().missing()).containsExactly(SECTIONS.get(1));
    }

    @Test
    void aRepeatedSectionReplacesItsResultOnlyIfItSucceeds() throws Exception {
        run().measure(SECTIONS);
        failing = "b";

        run().measure(SECTIONS.subList(0, 2));

        assertThat(storedRuns()).containsExactly(4.0, 2.0, 3.0);
    }

    @Test
    void aSmokeRunIsRejectedBeforeItReplacesARealResult() throws Exception {
        run().measure(SECTIONS.subList(0, 1));
        setup = setup("c1", "build1", 2, true);

        assertThatThrownBy(() -> run().measure(run().outdated()))
                .isInstanceOf(RejectedException.class)
                .hasMessageContainingAll("a.json", "cannot be mixed", setup.toString());
        assertThat(measured).containsExactly("a");
    }

    @Test
    void resultsOfAnotherBuildOrMachineAreOutdated() throws Exception {
        run().measure(SECTIONS);

        for (var other :
                List.of(setup("c2", "build2", 2, false), setup("c1", "build1", 4, false))) {
            setup = other;
            assertThat(run().outdated()).isEqualTo(SECTIONS);
            assertThat(run().missing()).isEmpty();
        }
    }

    @Test
    void eachResultKeepsItsOwnSetup() throws Exception {
        run().measure(SECTIONS);
        setup = setup("c2", "build2", 2, false);

        run().measure(SECTIONS.subList(0, 1));

        assertThat(run().stored().values())
                .extracting(entry -> entry.setup().commit())
                .containsExactly("c2", "c1", "c1");
    }

    @Test
    void theSameBuildOfALaterCommitContinues() throws Exception {
        run().measure(SECTIONS.subList(0, 1));
        setup = setup("c2", "build1", 2, false);

        run().measure(run().outdated());

        assertThat(measured).containsExactly("a", "b", "c");
    }

    @Test
    void aBuildDuringASectionDiscardsItsResult() throws Exception {
        duringRun = () -> setup = setup("c2", "build2", 2, false);

        assertThatThrownBy(() -> run().measure(SECTIONS))
                .hasMessageContaining("executable changed");
        assertThat(run().stored()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"{", "{}"})
    void aCorruptResultNamesItsFile(String content) throws Exception {
        Files.writeString(directory.resolve("b.json"), content);

        assertThatThrownBy(() -> run().missing()).hasMessageContainingAll("b.json", "delete it");
    }
}

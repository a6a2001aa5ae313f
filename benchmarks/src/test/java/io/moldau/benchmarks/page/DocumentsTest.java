package io.moldau.benchmarks.page;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.moldau.benchmarks.compare.Result;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Writes copies of the real pages. `outputs.json` has the workloads and metrics that each
/// section's commands reported in a smoke run. All values are 10 unless a test sets one.
class DocumentsTest {
    private static final Path CHECKOUT = Path.of("..");
    private static final List<String> FILES = List.of(Documents.PAGE, Documents.README);
    private static final Pattern GENERATED =
            Pattern.compile("(?s)<!-- generated: .*?<!-- end generated -->");

    @TempDir Path copy;
    @TempDir Path results;
    private final List<Section> sections = new Sections(false, 1).all();
    private final Map<String, Double> values = new LinkedHashMap<>();
    private boolean smoke;

    @BeforeEach
    void copyPages() throws IOException {
        for (var file : FILES) {
            Files.createDirectories(copy.resolve(file).resolveSibling(""));
            Files.copy(CHECKOUT.resolve(file), copy.resolve(file));
        }
    }

    private void write() throws IOException {
        var directory = new ResultsDirectory(results);
        var setup = new Setup("1.2.3", "abc123", "build", "4.4.0", "25", 2, 24, smoke);
        var stored = new LinkedHashMap<Section, ResultsDirectory.Entry>();
        for (var section : sections) {
            directory.write(section, new ResultsDirectory.Entry(setup, outputsOf(section)));
            stored.put(section, directory.read(section).orElseThrow());
        }
        Documents.write(stored, copy, results);
    }

    private List<Output> outputsOf(Section section) throws IOException {
        var recorded =
                new ObjectMapper()
                        .readTree(DocumentsTest.class.getResourceAsStream("outputs.json"));
        var outputs = new ArrayList<Output>();
        for (var invocation : section.invocations()) {
            var rounds = new ArrayList<Result>();
            for (var run :
                    recorded.required(section.name()).required(outputs.size()).properties()) {
                rounds.add(round(section, run.getKey(), run.getValue().asText()));
            }
            outputs.add(new Output(invocation.command(), "MinIO", rounds));
        }
        return outputs;
    }

    /// @param run a system and a workload
    private Result round(Section section, String run, String names) {
        var metrics = new LinkedHashMap<String, Double>();
        for (var name : names.split(" ", -1)) {
            double normal = name.equals("jit_cpu_percent") || name.equals("warm_is_flat") ? 1 : 10;
            metrics.put(name, values.getOrDefault(section.name() + " " + run + " " + name, normal));
        }
        var words = run.split(" ", -1);
        return new Result(words[0], words[1], metrics, "");
    }

    private HeadlineResult headline() throws IOException {
        var setup = new Setup("2.0.0", "def456", "later", "4.4.0", "25", 2, 24, false);
        var result =
                new HeadlineResult(
                        setup,
                        "benchmarks/headline --warmup 900",
                        outputsOf(Sections.HEADLINE).getFirst().results(),
                        List.of());
        return HeadlineResult.read(Files.writeString(results.resolve("run"), result.json()));
    }

    private String text(String file) throws IOException {
        return Files.readString(copy.resolve(file));
    }

    private void edit(String file, UnaryOperator<String> change) throws IOException {
        Files.writeString(copy.resolve(file), change.apply(text(file)));
    }

    @Test
    void everyGeneratedPartIsReplacedAndNothingElse() throws IOException {
        for (var file : List.of(Documents.PAGE, Documents.README)) {
            edit(
                    file,
                    text -> text.replace("<!-- end generated -->", "STALE<!-- end generated -->"));
        }

        write();

        for (var file : List.of(Documents.PAGE, Documents.README)) {
            assertThat(text(file)).doesNotContain("STALE");
            assertThat(GENERATED.split(text(file), -1))
                    .isEqualTo(GENERATED.split(Files.readString(CHECKOUT.resolve(file)), -1));
        }
        assertThat(text(Documents.PAGE)).contains("Moldau 1.2.3");
    }

    @Test
    void thePageHasEveryCommandAndLabelledFigures() throws IOException {
        values.put("headline kafka produce records_per_s", 30_000.0);
        values.put("headline moldau produce records_per_s", 61_234.5);

        write();

        assertThat(text(Documents.PAGE))
                .contains(
                        "| Produce, which only Moldau syncs | Records/s | 30,000 | 61,235 | 2.04 (one run) |")
                .contains(
                        sections.stream()
                                .flatMap(section -> section.invocations().stream())
                                .map(Invocation::command)
                                .toList());
    }

    @Test
    void bothPagesNameTheSystemsThatWereStillCompiling() throws IOException {
        values.put("headline kafka produce jit_cpu_percent", 12.3);
        values.put("failover kafka failover jit_cpu_percent", 40.0);
        values.put("failover moldau failover jit_cpu_percent", 3.0);

        write();

        assertThat(text(Documents.PAGE)).contains(") | Kafka 12% |", ") | Kafka 40%, Moldau 3% |");
        assertThat(text(Documents.README)).contains("Kafka's JVMs were still compiling");
    }

    @Test
    void thePageListsTheLossesButNoTies() throws IOException {
        values.put("share-groups moldau share-single records_per_s", 6.0);
        values.put("tls moldau produce broker_cpu_s_per_million_records", 10.2);
        values.put("one-node moldau commits commits_per_s", 20.0);
        values.put("headline moldau consume broker_cpu_s_per_gb", 12.0);

        write();

        assertThat(text(Documents.PAGE).lines().filter(line -> line.contains("against Kafka's")))
                .containsExactly(
                        "- **Consume**. Broker CPU, s per GB: 12 against Kafka's 10 in one run.",
                        "- **Share group, one record per fetch**. Records/s: 6 against Kafka's 10 in one run.");
        assertThat(text(Documents.PAGE)).contains("| 10 | 10.2 | tie: 1.02 (one run) |");
    }

    @Test
    void aNewHeadlineLeavesTheOtherSectionsWithTheirOwnVersion() throws IOException {
        values.put("share-groups moldau share-single records_per_s", 6.0);
        write();
        var directory = new ResultsDirectory(results);

        Documents.writeHeadline(headline(), directory, copy);

        assertThat(text(Documents.PAGE))
                .containsSubsequence(
                        "benchmarks/headline --warmup 900",
                        "Moldau 2.0.0 at commit def456",
                        "Moldau 1.2.3 at commit abc123");
        assertThat(text(Documents.PAGE)).contains("fetch**, at commit abc123.");
        assertThat(directory.read(Sections.HEADLINE)).contains(headline().entry());
    }

    @Test
    void twoHeadlinesAgreeOnlyIfAllSpreadsOverlap() throws IOException {
        var first = headline();
        values.put("headline moldau commits commits_per_s", 11.0);
        var close = headline();
        values.put("headline moldau commits commits_per_s", 15.0);
        var far = headline();

        assertThat(first.compareWith(close).isComplete()).isTrue();
        assertThat(first.compareWith(far).isComplete()).isFalse();
        assertThat(first.compareWith(far).rows())
                .filteredOn(row -> row.contains("NO"))
                .extracting(List::getFirst)
                .containsExactly("Offset commits");
    }

    /// Otherwise a figure was edited by hand, or the layout has changed without the pages.
    @Test
    void theRealPagesMatchTheStoredResults() throws IOException {
        var directory = new ResultsDirectory(CHECKOUT.resolve("benchmarks/results"));
        var stored = new LinkedHashMap<Section, ResultsDirectory.Entry>();
        for (var section : sections) {
            stored.put(section, directory.read(section).orElseThrow());
        }

        Documents.write(stored, copy, results);

        FILES.forEach(file ->
                assertThat(copy.resolve(file))
                        .hasSameTextualContentAs(CHECKOUT.resolve(file), UTF_8));
    }

    @Test
    void theReadmeHasRoundedGainsTiesAndLosses() throws IOException {
        values.put("headline moldau produce records_per_s", 33_412.0);
        values.put("one-node moldau cold-read broker_cpu_s_per_gb", 15.26);

        write();

        assertThat(text(Documents.README))
                .contains(
                        "per second | 10 | 33,000 | better |",
                        "| Consume, MB/s | 10 | 10 | equal |",
                        "s/GB | 10 | 15 | worse |")
                .doesNotContain("still compiling");
    }

    @Test
    void warmUpIsComparedOnlyWithAFlatRate() throws IOException {
        values.put("warm-up moldau commits-after-start warm_is_flat", 0.0);

        write();

        assertThat(text(Documents.PAGE))
                .contains(
                        "| Yes, after 10 s; JIT 1% | No, after 10 s; JIT 1% |",
                        "after a restart | 10 (10%) | 10 | 10 (10%) |");
    }

    @Test
    void aSmokeRunWritesOnlyCopies() throws IOException {
        smoke = true;

        write();

        assertThat(results.resolve(Documents.PAGE)).content().contains("smoke run");
        FILES.forEach(file ->
                assertThat(copy.resolve(file)).hasSameBinaryContentAs(CHECKOUT.resolve(file)));
    }

    @Test
    void aMissingMetricWritesNothing() {
        values.put("backups moldau restore restore_mb_per_s", Double.NaN);

        assertThatThrownBy(this::write).hasMessageContaining("no restore_mb_per_s");
        FILES.forEach(file ->
                assertThat(copy.resolve(file)).hasSameBinaryContentAs(CHECKOUT.resolve(file)));
    }

    @Test
    void aPartWithoutAnEndWritesNothing() throws IOException {
        edit(Documents.README, text -> text.replaceFirst("<!-- end generated -->", ""));

        assertThatThrownBy(this::write)
                .hasMessageContaining("README.md has no section performance");
        assertThat(copy.resolve(Documents.PAGE))
                .hasSameBinaryContentAs(CHECKOUT.resolve(Documents.PAGE));
    }
}

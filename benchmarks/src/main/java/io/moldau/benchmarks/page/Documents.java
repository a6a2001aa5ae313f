package io.moldau.benchmarks.page;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;

/// Writes the benchmark page, the README and its chart from stored results.
@NullMarked
final class Documents {
    static final String PAGE = "docs/reference/benchmarks.md";
    static final String README = "README.md";
    static final String CHART = "docs/images/comparison.svg";

    private Documents() {}

    /// Writes nothing unless all three can be rendered.
    ///
    /// @param stored the results of all sections, which have the same setup
    /// @param smokeDirectory receives copies of the files if the results are from a smoke run
    /// @return the written files
    static List<Path> write(
            Map<Section, ResultsDirectory.Entry> stored, Path checkout, Path smokeDirectory)
            throws IOException {
        var setup = stored.values().iterator().next().setup();
        var page = read(checkout, PAGE).withBlock("setup", describe(setup));
        var loads = new ArrayList<Load>();
        for (var entry : stored.entrySet()) {
            var text = entry.getKey().render(entry.getValue().outputs());
            page = page.withBlock(entry.getKey().name(), text.markdown());
            loads.addAll(text.loads());
        }
        var headlines = new Headlines(setup, loads);
        var readme =
                read(checkout, README)
                        .withText("failover", headlines.failover())
                        .withBlock("performance", headlines.performance(CHART));
        var chart = headlines.chart().svg();

        var root = setup.smoke() ? smokeDirectory : checkout;
        return List.of(
                save(root.resolve(PAGE), page.text()),
                save(root.resolve(README), readme.text()),
                save(root.resolve(CHART), chart));
    }

    private static String describe(Setup setup) {
        return """
        %sIn each section, Moldau %s (commit %s) and Apache Kafka %s ran on one Linux machine with %s cores, %s GiB and Java %s.
        A cell shows one run, or the median and the range of several. A ratio is Moldau's figure divided by Kafka's. The last column names
        a system that was not in a [steady state](../internals/benchmark-methods.md#steady-state), with the JIT compilers' share of its CPU time; a high one for Kafka
        overstates Moldau's lead.
        """
                .formatted(
                        setup.smoke()
                                ? "**This was a smoke run, whose figures mean nothing.**\n"
                                : "",
                        setup.version(),
                        setup.commit(),
                        setup.kafka(),
                        setup.cores(),
                        setup.memoryGib(),
                        setup.java());
    }

    private static GeneratedPage read(Path checkout, String path) throws IOException {
        return new GeneratedPage(path, Files.readString(checkout.resolve(path)));
    }

    private static Path save(Path file, String text) throws IOException {
        Files.createDirectories(file.resolveSibling(""));
        return Files.writeString(file, text);
    }
}

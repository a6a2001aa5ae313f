package io.moldau.benchmarks.compare;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import javax.xml.parsers.DocumentBuilderFactory;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ResultsPageTest {
    private static final String START = "<!-- generated: produce-1-node -->\n";
    private static final String END = "<!-- end generated -->\n";
    private static final String OTHER = "<!-- generated: consume-1-node -->\nother\n" + END;
    private static final String PAGE = "before\n" + START + "old\n" + END + OTHER;

    @TempDir Path directory;
    private final Options options = new Options();
    private final List<Result> results =
            new ArrayList<>(
                    List.of(
                            Result.success(
                                    BrokerType.KAFKA,
                                    Workload.PRODUCE,
                                    Map.of("records_per_s", 100.0)),
                            Result.success(
                                    BrokerType.MOLDAU,
                                    Workload.PRODUCE,
                                    Map.of("records_per_s", 200.0))));

    private String write(String text) throws IOException {
        var page = Files.writeString(directory.resolve("page.md"), text);
        ResultsPage.write(
                page, options, new Comparison(Workload.PRODUCE, List.of(), results), "new\n");
        return Files.readString(page);
    }

    @Test
    void replacesOnlyTheSectionOfTheWorkload() throws IOException {
        assertThat(write(PAGE))
                .isEqualTo(
                        PAGE.replace(
                                "old\n",
                                "\nnew\n\n![Chart of produce, 1 node](charts/produce-1-node.svg)\n\n"));
    }

    @Test
    void otherConfigurationIsAppendedOnce() throws IOException {
        options.tls = true;
        options.clientSettings.put("acks", "1");

        var text = write(PAGE);

        assertThat(text)
                .startsWith(PAGE)
                .contains("<!-- generated: produce-1-node-tls-acks -->")
                .isEqualTo(write(text));
    }

    @Test
    void failedWorkloadKeepsItsSection() throws IOException {
        results.add(Result.failure(BrokerType.KAFKA, Workload.PRODUCE, "disk full"));

        assertThat(write(PAGE)).isEqualTo(PAGE);
    }

    @Test
    void sectionWithoutAnEndIsRejected() {
        assertThatThrownBy(() -> write(START + OTHER)).hasMessageContaining("has no end");
    }

    @Test
    void barsAreProportionalToTheMedians() throws Exception {
        write(PAGE);

        var rectangles =
                DocumentBuilderFactory.newInstance()
                        .newDocumentBuilder()
                        .parse(directory.resolve("charts/produce-1-node.svg").toFile())
                        .getElementsByTagName("rect");
        assertThat(
                        Stream.of(1, 2)
                                .map(i ->
                                        rectangles
                                                .item(i)
                                                .getAttributes()
                                                .getNamedItem("width")
                                                .getNodeValue()))
                .containsExactly("175.0", "350.0");
    }
}

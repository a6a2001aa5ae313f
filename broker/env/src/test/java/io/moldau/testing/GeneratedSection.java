package io.moldau.testing;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.stream.Collectors;

/// The part of a page in `docs` between `<!-- generated: NAME -->` and `<!-- end generated -->`.
///
/// @param page the path below `docs`
public record GeneratedSection(String page, String name) {
    private static final String END = "<!-- end generated -->";

    /// Asserts that the section contains `expected`. With `-Dmoldau.docs.write`, writes it instead.
    public void verify(String expected) throws IOException {
        var file = Checkout.path("docs", page);
        var text = Files.readString(file);
        var marker = "<!-- generated: " + name + " -->\n";
        assertThat(text).containsSubsequence(marker, END);
        int start = text.indexOf(marker) + marker.length();
        int end = text.indexOf(END, start);
        var content = "\n" + expected.strip() + "\n\n";

        if (System.getProperty("moldau.docs.write") != null) {
            Files.writeString(file, text.substring(0, start) + content + text.substring(end));
        } else {
            assertThat(text.substring(start, end))
                    .as("section %s of docs/%s; regenerate it with -Dmoldau.docs.write", name, page)
                    .isEqualTo(content);
        }
    }

    /// Returns a Markdown table.
    public static String table(List<String> header, List<List<String>> rows) {
        return row(header)
                + "|---".repeat(header.size())
                + "|\n"
                + rows.stream().map(GeneratedSection::row).collect(Collectors.joining());
    }

    /// Returns the text as a Markdown code span.
    public static String code(String text) {
        return "`" + text + "`";
    }

    private static String row(List<String> cells) {
        return cells.stream()
                .map(cell -> cell.replace("|", "\\|"))
                .collect(Collectors.joining(" | ", "| ", " |\n"));
    }
}

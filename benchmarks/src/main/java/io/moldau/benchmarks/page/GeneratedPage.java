package io.moldau.benchmarks.page;

import java.io.IOException;
import org.jspecify.annotations.NullMarked;

/// The text of a page with parts between `<!-- generated: NAME -->` and `<!-- end generated -->`.
///
/// @param path names the page in errors
@NullMarked
record GeneratedPage(String path, String text) {
    private static final String START = "<!-- generated: ";
    private static final String END = "<!-- end generated -->";

    /// Replaces a part that consists of whole paragraphs.
    ///
    /// @throws IOException if the page lacks one of the part's comments
    GeneratedPage withBlock(String name, String paragraphs) throws IOException {
        var content = "\n\n" + paragraphs.stripTrailing() + "\n\n";
        var start = START + name + " -->";
        int from = text.indexOf(start) + start.length();
        int to = text.indexOf(END, from);
        if (!text.contains(start) || to < 0 || text.substring(from, to).contains(START)) {
            throw new IOException(
                    "%s has no section %s; add the comments %s and %s"
                            .formatted(path, name, start, END));
        }
        return new GeneratedPage(path, text.substring(0, from) + content + text.substring(to));
    }
}

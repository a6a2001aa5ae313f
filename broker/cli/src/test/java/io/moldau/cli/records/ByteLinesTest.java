package io.moldau.cli.records;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.SequenceInputStream;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

class ByteLinesTest {
    private static InputStream stream(String text) {
        return new ByteArrayInputStream(text.getBytes(ISO_8859_1));
    }

    @Test
    void splitsAtEachLineFeedWhereverAReadEnds() throws IOException {
        var random = new Random(1);
        for (int round = 0; round < 300; round++) {
            var text = new StringBuilder("x".repeat(round % 50 == 0 ? 200_000 : 0));
            random.ints(random.nextInt(100), 0, 6)
                    .forEach(i -> text.append("\n\0\u000b\u008a\u00ffa".charAt(i)));
            int cut = random.nextInt(text.length() + 1);
            var reads = List.of(stream(text.substring(0, cut)), stream(text.substring(cut)));
            var lines = new ByteLines(new SequenceInputStream(Collections.enumeration(reads)));

            var found = new ArrayList<String>();
            for (var line = lines.next(); line != null; line = lines.next()) {
                found.add(new String(line, ISO_8859_1));
            }

            assertThat(found).isEqualTo(text.toString().lines().toList());
        }
    }

    @Test
    void returnsALineWithoutAnotherRead() throws IOException {
        var later = stream("later\n");
        var lines = new ByteLines(new SequenceInputStream(stream("a\n\n"), later));

        assertThat(lines.next()).containsExactly('a');
        assertThat(lines.next()).isEmpty();
        assertThat(later.available()).isEqualTo(6);
    }
}

package io.moldau.chaos.fuzz;

import java.util.Random;
import java.util.StringJoiner;
import java.util.function.IntFunction;
import org.jspecify.annotations.NullMarked;

/// Builds the JSON of generated schemas, in which `'` stands for `"`.
@NullMarked
final class SchemaTexts {
    private SchemaTexts() {}

    static String any(Random random, String... choices) {
        return choices[random.nextInt(choices.length)];
    }

    /// Returns elements with commas between them. In each, `@` stands for its number, `<` for the
    /// one before, and `>` for the one after, which is 0 in the last.
    static String repeated(int chars, String element) {
        int count = Math.max(1, chars / (element.replaceAll("[@<>]", "00000").length() + 1));
        return joined(
                count,
                i ->
                        element.replace("@", "" + i)
                                .replace("<", "" + Math.max(0, i - 1))
                                .replace(">", "" + (i + 1) % count));
    }

    static String joined(int count, IntFunction<String> element) {
        var text = new StringJoiner(",");
        for (int i = 0; i < count; i++) {
            text.add(element.apply(i));
        }
        return text.toString();
    }

    /// Returns names that all have one hash code.
    static String colliding(int chars, String element) {
        return joined(
                Math.max(1, chars / (element.length() + 32)),
                i ->
                        element.replace(
                                "@",
                                Integer.toBinaryString(i | 1 << 15)
                                        .replace("0", "Aa")
                                        .replace("1", "BB")));
    }

    static String json(String text) {
        return text.replace('\'', '"');
    }
}

package io.moldau.broker.registry.format;

import io.moldau.broker.registry.subject.SchemaFormats;
import io.moldau.env.Clock;
import io.moldau.proto.registry.SchemaType;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Random;

/// Parses schemas in which `'` stands for `"`.
public final class TestSchemas {
    private TestSchemas() {}

    public static Deadline deadline() {
        return new Deadline(Clock.system(), Duration.ofMinutes(5));
    }

    /// @param references names and texts in turn
    public static ParsedSchema parse(SchemaType type, String text, String... references) {
        var byName = new LinkedHashMap<String, String>();
        for (int i = 0; i < references.length; i += 2) {
            byName.put(references[i], references[i + 1].replace('\'', '"'));
        }
        return SchemaFormats.parse(type, text.replace('\'', '"'), byName, deadline());
    }

    public static List<Incompatibility> problems(ParsedSchema reader, ParsedSchema writer) {
        return reader.problemsReading(writer, deadline());
    }

    @SafeVarargs
    public static <T> T any(Random random, T... choices) {
        return choices[random.nextInt(choices.length)];
    }

    /// Repeats the choices of another seed, except for a few. A generator then returns a similar
    /// schema.
    public static Random similar(long seed, long variation) {
        var changes = new Random(variation);
        return new Random(seed) {
            private static final long serialVersionUID = 1;

            @Override
            public int nextInt(int bound) {
                int usual = super.nextInt(bound);
                return changes.nextInt(8) == 0 ? changes.nextInt(bound) : usual;
            }
        };
    }
}

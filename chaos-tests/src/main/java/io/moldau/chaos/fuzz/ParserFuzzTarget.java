package io.moldau.chaos.fuzz;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.moldau.broker.records.value.CodecException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.regex.Pattern;

/// Fuzzes parsers with mutations of valid samples. A parser must either succeed or reject its input
/// with a reason. The first byte of an input selects the sample.
record ParserFuzzTarget(List<Sample> samples) implements FuzzTarget {
    private static final Pattern TOKEN = Pattern.compile("\"[^\"]*\"|[\\w.]+|\\S");
    private static final List<String> BOUNDARY_TOKENS =
            List.of(
                    "",
                    "\"\"",
                    "null",
                    "{}",
                    "[]",
                    "-1",
                    "0",
                    "2147483648",
                    "9223372036854775808",
                    "1e999999999",
                    "1e-999999999",
                    "\"\\ud800\"");

    interface Parser {
        /// Rejects the input with a [CodecException] or an [IOException].
        void parse(byte[] input) throws IOException;
    }

    record Sample(String name, ByteBuffer content, Parser parser) {
        static Sample of(String name, byte[] content, Parser parser) {
            return new Sample(name, ByteBuffer.wrap(content), parser);
        }

        static Sample of(String name, String text, Parser parser) {
            return of(name, text.getBytes(UTF_8), parser);
        }
    }

    @Override
    public byte[] generate(Random random) {
        int index = random.nextInt(samples.size());
        return input((byte) index, samples.get(index).content().array());
    }

    @Override
    public byte[] mutate(byte[] input, Random random) {
        var content = contentOf(input);
        return input(
                input[0],
                random.nextBoolean()
                        ? ByteMutations.mutate(content, random)
                        : withOtherToken(content, random));
    }

    /// Most changes of single bytes in a text are syntax errors, which end the parsing early.
    static byte[] withOtherToken(byte[] content, Random random) {
        var text = new String(content, ISO_8859_1);
        var tokens = TOKEN.matcher(text).results().toList();
        if (tokens.isEmpty()) {
            return content;
        }
        var replaced = tokens.get(random.nextInt(tokens.size()));
        var other =
                random.nextBoolean()
                        ? tokens.get(random.nextInt(tokens.size())).group()
                        : BOUNDARY_TOKENS.get(random.nextInt(BOUNDARY_TOKENS.size()));
        return (text.substring(0, replaced.start()) + other + text.substring(replaced.end()))
                .getBytes(ISO_8859_1);
    }

    private static byte[] input(byte index, byte[] content) {
        return ByteBuffer.allocate(1 + content.length).put(index).put(content).array();
    }

    private static byte[] contentOf(byte[] input) {
        return Arrays.copyOfRange(input, 1, input.length);
    }

    @Override
    public String run(byte[] input) {
        var sample = samples.get(Math.floorMod(input[0], samples.size()));
        var content = contentOf(input);
        try {
            sample.parser().parse(content);
            return sample.name()
                    + " accepted, with about %s bytes".formatted(content.length / 16 * 16);
        } catch (CodecException | IOException rejected) {
            if (sample.content().equals(ByteBuffer.wrap(content))) {
                throw new FuzzFailureException(
                        "the valid %s was rejected".formatted(sample.name()), rejected);
            }
            return sample.name()
                    + ": "
                    + Behaviours.firstWords(
                            Objects.toString(rejected.getMessage(), "")
                                    .replaceFirst("^[^:]*:", ""));
        } catch (RuntimeException | StackOverflowError failure) {
            throw new FuzzFailureException(
                    "parsing the %s failed without stating a reason".formatted(sample.name()),
                    failure);
        }
    }
}

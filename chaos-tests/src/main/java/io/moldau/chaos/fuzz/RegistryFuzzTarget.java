package io.moldau.chaos.fuzz;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.moldau.broker.registry.format.CheckLimitException;
import io.moldau.broker.registry.format.Deadline;
import io.moldau.broker.registry.format.Incompatibility;
import io.moldau.broker.registry.format.InvalidSchemaException;
import io.moldau.broker.registry.format.ParsedSchema;
import io.moldau.broker.registry.subject.SchemaFormats;
import io.moldau.env.Clock;
import io.moldau.proto.registry.SchemaType;
import java.lang.management.ManagementFactory;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Random;
import java.util.SequencedMap;
import java.util.function.Function;
import org.apache.avro.NameValidator;
import org.apache.avro.Schema;
import org.jspecify.annotations.NullMarked;

/// Parses two versions of a schema as the registry does, and checks them against each other.
///
/// It fails on an exception that states no reason, and on work that takes long without a look at
/// the deadline. Time is the thread's CPU time, so the load of the machine does not count. A valid
/// schema must also equal its canonical text and read itself, and a small Avro schema must have the
/// text that the library's own parser gives it.
///
/// An input is the format, then 0 and the two texts with a zero byte between them, or 1 and the
/// seed of two large texts.
@NullMarked
final class RegistryFuzzTarget implements FuzzTarget {
    private static final List<SchemaType> TYPES =
            List.of(SchemaType.AVRO, SchemaType.JSON, SchemaType.PROTOBUF);
    private static final Duration PAUSE_MAX = Duration.ofSeconds(2);
    private static final int HEADER_BYTES = 2;
    private static final int SMALL_CHARS = 4_000;

    private static final class CpuClock implements Clock {
        private long lastNanos = now();
        private long longestPauseNanos;

        private static long now() {
            return ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime();
        }

        @Override
        public long wallMs() {
            return 0;
        }

        @Override
        public long monotonicNanos() {
            long now = now();
            longestPauseNanos = Math.max(longestPauseNanos, now - lastNanos);
            lastNanos = now;
            return now;
        }
    }

    private final int charsMax;
    private final Duration limit;

    /// The first schema of a format loads its classes.
    private final boolean[] isLoaded = new boolean[TYPES.size()];

    /// @param limit for each request
    RegistryFuzzTarget(int charsMax, Duration limit) {
        this.charsMax = charsMax;
        this.limit = limit;
    }

    @Override
    public byte[] generate(Random random) {
        int format = random.nextInt(TYPES.size());
        long seed = random.nextLong();
        if (random.nextInt(20) == 0) {
            return input(format, 1, ByteBuffer.allocate(Long.BYTES).putLong(seed).array());
        }
        Function<Random, String> generator =
                switch (TYPES.get(format)) {
                    case AVRO -> RandomAvroSchemas::usual;
                    case JSON -> RandomJsonSchemas::usual;
                    default -> RandomProtoFiles::usual;
                };
        return input(
                format,
                0,
                (generator.apply(new Random(seed)) + '\0' + generator.apply(similar(seed)))
                        .getBytes(UTF_8));
    }

    @Override
    public byte[] mutate(byte[] input, Random random) {
        if (input[1] != 0) {
            return generate(random);
        }
        var texts = Arrays.copyOfRange(input, HEADER_BYTES, input.length);
        return input(
                input[0],
                0,
                random.nextInt(4) == 0
                        ? ByteMutations.mutate(texts, random)
                        : ParserFuzzTarget.withOtherToken(texts, random));
    }

    private static byte[] input(int format, int kind, byte[] content) {
        return ByteBuffer.allocate(HEADER_BYTES + content.length)
                .put((byte) format)
                .put((byte) kind)
                .put(content)
                .array();
    }

    /// Repeats the choices of a seed, except for a few.
    private static Random similar(long seed) {
        var changes = new Random(~seed);
        return new Random(seed) {
            private static final long serialVersionUID = 1;

            @Override
            public int nextInt(int bound) {
                int usual = super.nextInt(bound);
                return changes.nextInt(12) == 0 ? changes.nextInt(bound) : usual;
            }
        };
    }

    List<String> textsOf(byte[] input) {
        if (input[1] == 0) {
            return List.of(
                    new String(input, HEADER_BYTES, input.length - HEADER_BYTES, UTF_8)
                            .split("\0", 2));
        }
        long seed = ByteBuffer.wrap(input).getLong(HEADER_BYTES);
        int chars = charsMax >> new Random(-seed).nextInt(6);
        var texts =
                switch (TYPES.get(input[0])) {
                    case AVRO -> RandomAvroSchemas.pathological(new Random(seed), chars);
                    case JSON -> RandomJsonSchemas.pathological(new Random(seed), chars);
                    default ->
                            List.of(
                                    RandomProtoFiles.pathological(new Random(seed), chars),
                                    RandomProtoFiles.pathological(
                                            new Random(seed), chars * 9 / 10));
                };
        return texts.stream()
                .map(each -> each.substring(0, Math.min(each.length(), 1 << 20)))
                .toList();
    }

    @Override
    public String run(byte[] input) {
        var type = TYPES.get(input[0]);
        var texts = textsOf(input);
        var clock = new CpuClock();
        String behaviour;
        try {
            behaviour = check(type, texts.getFirst(), texts.getLast(), clock);
        } catch (InvalidSchemaException | CheckLimitException rejected) {
            behaviour =
                    Behaviours.firstWords(
                            String.valueOf(rejected.getMessage()).replaceAll("'[^']*'", ""));
        } catch (FuzzFailureException failure) {
            throw failure;
        } catch (RuntimeException | StackOverflowError failure) {
            throw new FuzzFailureException(
                    "a check of %s failed without stating a reason".formatted(type), failure);
        }
        var _ = clock.monotonicNanos();
        require(
                clock.longestPauseNanos <= PAUSE_MAX.toNanos() || !isLoaded[input[0]],
                "a check of %s ran for %s ms without a look at its deadline"
                        .formatted(type, clock.longestPauseNanos / 1_000_000));
        isLoaded[input[0]] = true;
        return type + (input[1] == 0 ? ": " : ", large: ") + behaviour;
    }

    private String check(SchemaType type, String first, String second, Clock clock) {
        var deadline = new Deadline(clock, limit);
        if (type == SchemaType.AVRO && first.length() < SMALL_CHARS) {
            compareWithLibrary(first, deadline);
        }
        if (!deadline.scoped(() -> checkAlone(type, first, deadline))) {
            return "does not read itself";
        }
        return checkBoth(type, first, second, new Deadline(clock, limit));
    }

    private static boolean checkAlone(SchemaType type, String text, Deadline deadline) {
        var schema = parse(type, text, deadline);
        var _ = schema.normalizedText();
        deadline.check();
        var _ = schema.readableText();
        deadline.check();
        var _ = schema.formatted(type == SchemaType.AVRO ? "resolved" : "serialized");
        var _ = schema.fingerprint(true, deadline);
        schema.validate(true, deadline);
        ParsedSchema again;
        try {
            again = parse(type, schema.canonicalText(), deadline);
        } catch (InvalidSchemaException invalid) {
            throw new FuzzFailureException("the canonical text is invalid", invalid);
        }
        require(
                again.canonicalText().equals(schema.canonicalText()),
                "the canonical text is not its own");
        require(
                again.fingerprint(false, deadline).equals(schema.fingerprint(false, deadline)),
                "the canonical text has another fingerprint");
        var problems = again.problemsReading(schema, deadline);
        // An alias can give two fields of the writer one name.
        require(
                problems.stream().allMatch(each -> each.rule().contains("aliases")),
                "the schema does not read itself: " + problems);
        return problems.isEmpty();
    }

    private static String checkBoth(
            SchemaType type, String first, String second, Deadline deadline) {
        var one = parse(type, first, deadline);
        var other = parse(type, second, deadline);
        require(
                !one.fingerprint(false, deadline).equals(other.fingerprint(false, deadline))
                        || one.canonicalText().equals(other.canonicalText())
                        || SchemaFormats.mayEqual(one, second, deadline),
                "an equal schema would not be found");
        return describe(one.problemsReading(other, deadline))
                + (other.problemsReading(one, deadline).isEmpty() ? ", forward" : "")
                + (one.problemsReadingLeniently(other, deadline).isEmpty() ? ", lenient" : "");
    }

    private static String describe(List<Incompatibility> problems) {
        return problems.isEmpty()
                ? "compatible"
                : Behaviours.firstWords(problems.getFirst().rule().replaceAll("'[^']*'", ""));
    }

    /// Stored digests depend on the text.
    @SuppressWarnings({"deprecation", "CatchingUnchecked"})
    private static void compareWithLibrary(String text, Deadline deadline) {
        String expected;
        try {
            var parser = new Schema.Parser(NameValidator.NO_VALIDATION).setValidateDefaults(false);
            var known = parser.parse(RandomAvroSchemas.REFERENCE);
            expected = parser.parse(text).toString(List.of(known), false);
        } catch (RuntimeException | StackOverflowError _) {
            return;
        }
        try {
            require(
                    parse(SchemaType.AVRO, text, deadline).canonicalText().equals(expected),
                    "the library writes " + expected);
        } catch (InvalidSchemaException invalid) {
            require(
                    !String.valueOf(invalid.getMessage()).startsWith("The Avro"),
                    "the library accepts the schema: " + invalid.getMessage());
        }
    }

    private static ParsedSchema parse(SchemaType type, String text, Deadline deadline) {
        SequencedMap<String, String> references = new LinkedHashMap<>();
        if (type != SchemaType.PROTOBUF) {
            references.put(
                    "other",
                    type == SchemaType.AVRO
                            ? RandomAvroSchemas.REFERENCE
                            : RandomJsonSchemas.REFERENCE);
        }
        return SchemaFormats.parse(type, text, references, deadline);
    }

    private static void require(boolean condition, String otherwise) {
        if (!condition) {
            throw new FuzzFailureException(otherwise, new AssertionError(otherwise));
        }
    }
}

package io.moldau.chaos.fuzz;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.chaos.fuzz.FuzzTarget.FuzzFailureException;
import io.moldau.testing.Tier;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.slf4j.LoggerFactory;

class FuzzerTest {
    private static final long SEED = Long.getLong("fuzz.seed", 1);
    private static final long NO_DEADLINE = Long.MAX_VALUE;

    @TempDir private Path directory;

    /// A target that fails on one four-byte prefix, and reports each additional matching byte as a
    /// new behaviour. Random search needs about four billion inputs to find the prefix;
    /// corpus-guided search needs a few thousand.
    private static final class MagicPrefixTarget implements FuzzTarget {
        private static final byte[] MAGIC = "OPEN".getBytes(StandardCharsets.US_ASCII);

        @Override
        public byte[] generate(Random random) {
            return new byte[4];
        }

        @Override
        public byte[] mutate(byte[] input, Random random) {
            return ByteMutations.mutate(input, random);
        }

        @Override
        public String run(byte[] input) {
            int matched = 0;
            while (matched < MAGIC.length
                    && matched < input.length
                    && input[matched] == MAGIC[matched]) {
                matched++;
            }
            if (matched == MAGIC.length) {
                throw new FuzzFailureException("open", null);
            }
            return matched + " matching";
        }

        @Override
        public void close() {}
    }

    @Test
    void findsTheMagicPrefixIncrementallyAndSavesTheInput() {
        // when
        var failure =
                new Fuzzer(new MagicPrefixTarget(), Corpus.open(directory), 7)
                        .run(NO_DEADLINE, 2_000_000);

        // then
        assertThat(failure).isPresent();
        assertThat(failure.orElseThrow().file()).isNotEmptyFile();
    }

    @Test
    void failsIfAnErrorIsLogged() {
        try (var target = new ErrorLogCheck(new MagicPrefixTarget())) {
            // given
            var fuzzer = new Fuzzer(target, Corpus.open(directory), 7);
            var log = LoggerFactory.getLogger(FuzzerTest.class);
            log.warn("invalid request");
            assertThat(fuzzer.run(NO_DEADLINE, 1)).isEmpty();

            // when
            log.error("log failed");

            // then
            assertThat(fuzzer.run(NO_DEADLINE, 1).orElseThrow().message()).contains("'log failed'");
        }
    }

    @Test
    void resumesFromAStoredCorpus() {
        // given
        var first = new Fuzzer(new BatchFuzzTarget(), Corpus.open(directory), 7);
        first.run(NO_DEADLINE, 3_000);

        // when
        var second = new Fuzzer(new BatchFuzzTarget(), Corpus.open(directory), 8);
        second.run(NO_DEADLINE, 0);

        // then
        assertThat(second.corpusSize()).isEqualTo(first.corpusSize()).isGreaterThan(10);
        assertThat(second.newBehaviours()).isZero();
    }

    @Test
    void keepsTheInputDuringWhichAnEarlierRunExited() throws IOException {
        // given
        Files.writeString(directory.resolve("crash-running"), "too large");

        // when
        new Fuzzer(new MagicPrefixTarget(), Corpus.open(directory), 7).run(NO_DEADLINE, 1);

        // then
        try (var files = Files.list(directory)) {
            assertThat(files.filter(file -> file.getFileName().toString().startsWith("crash-")))
                    .singleElement()
                    .satisfies(file -> assertThat(file).hasContent("too large"));
        }
    }

    @Test
    void batchValidatorSurvivesMalformedBatches() {
        // when
        var failure =
                new Fuzzer(new BatchFuzzTarget(), Corpus.open(directory), SEED)
                        .run(NO_DEADLINE, Long.getLong("fuzz.inputs", 3_000));

        // then
        assertThat(failure).isEmpty();
    }

    @Test
    void brokerSurvivesMalformedRequests() {
        // given
        try (var node = new ErrorLogCheck(RequestFuzzTarget.start(directory.resolve("data")))) {
            // when
            var failure =
                    new Fuzzer(node, Corpus.open(directory.resolve("corpus")), SEED)
                            .run(NO_DEADLINE, Long.getLong("fuzz.inputs", 200));

            // then
            assertThat(failure).isEmpty();
        }
    }

    @ParameterizedTest
    @CsvSource({
        "LEADER_FRAMES, 20000",
        "FOLLOWER_FRAMES, 1000",
        "ADMIN_API, 300",
        "IMPORT, 150",
        "SCHEMAS, 3000",
        "RECORD_TOOLS, 3000",
        "STORED_OBJECTS, 30000",
        "STORE_RESPONSES, 2000"
    })
    @Tag(Tier.FULL)
    void targetSurvivesMalformedInput(FuzzTargetKind kind, int inputs) throws IOException {
        try (var target = new ErrorLogCheck(kind.open(directory.resolve("data")))) {
            var fuzzer = new Fuzzer(target, Corpus.open(directory.resolve("corpus")), 7);

            assertThat(fuzzer.run(NO_DEADLINE, inputs)).isEmpty();
            assertThat(fuzzer.corpusSize()).isGreaterThan(5);
        }
    }

    @Test
    void registryEndsEveryParseAndCheck() {
        var target = new RegistryFuzzTarget(2_000, Duration.ofMillis(100));
        var fuzzer = new Fuzzer(target, Corpus.open(directory), SEED);

        assertThat(fuzzer.run(NO_DEADLINE, Long.getLong("fuzz.inputs", 150))).isEmpty();
        assertThat(fuzzer.corpusSize()).isGreaterThan(10);
    }

    @Test
    void readersSurviveMalformedObjects() throws IOException {
        try (var target = new ErrorLogCheck(FuzzTargetKind.STORED_OBJECTS.open(directory))) {
            var fuzzer = new Fuzzer(target, Corpus.open(directory), SEED);

            assertThat(fuzzer.run(NO_DEADLINE, Long.getLong("fuzz.inputs", 2_000))).isEmpty();
        }
    }

    @Test
    void brokerSurvivesMalformedHandshakes() throws IOException {
        // given
        try (var handshakes =
                new ErrorLogCheck(HandshakeFuzzTarget.start(directory.resolve("data")))) {
            // when
            var fuzzer = new Fuzzer(handshakes, Corpus.open(directory.resolve("corpus")), SEED);
            var failure = fuzzer.run(NO_DEADLINE, Long.getLong("fuzz.inputs", 200));

            // then
            assertThat(failure).isEmpty();
            assertThat(fuzzer.corpusSize()).isGreaterThan(5);
        }
    }
}

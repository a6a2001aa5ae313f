package io.moldau.log;

import static io.moldau.log.batch.TestBatches.batchOf;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.env.Disk;
import io.moldau.log.AppendResult.Rejected;
import io.moldau.log.batch.BatchLayout;
import io.moldau.log.batch.Codecs;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.record.internal.CompressionType;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Runs in a child process, because a native library is loaded only once per process.
class CodecsTest {
    @TempDir private Path root;

    @Test
    void rejectsBatchesOfUnavailableCodecAndReportsRemedy() throws Exception {
        // given
        var notADirectory = Files.writeString(root.resolve("file"), "");

        // when
        var output = run(notADirectory, Program.class);

        // then
        assertThat(output)
                .containsExactly(
                        "snappy from a client: UNSUPPORTED_COMPRESSION_TYPE",
                        "snappy for a topic: UNSUPPORTED_COMPRESSION_TYPE",
                        "Batches compressed with snappy are rejected, because its native library cannot be extracted to and loaded from %s (the directory is not writable): specify a directory that is writable and not mounted noexec, as in MOLDAU_JVM_OPTS=-Djava.io.tmpdir=/var/lib/moldau/tmp."
                                .formatted(notADirectory));
    }

    @Test
    void aKilledProcessLeavesNoExtractedLibrary() throws Exception {
        var directory = Files.createDirectory(root.resolve("tmp"));

        assertThat(run(directory, Halting.class)).containsExactly("[]");

        assertThat(directory).isEmptyDirectory();
    }

    static final class Halting {
        public static void main(String[] args) {
            System.out.println(Codecs.problems());
            Runtime.getRuntime().halt(0);
        }
    }

    @Test
    void reportsNoProblemsIfAllCodecsLoad() {
        assertThat(Codecs.problems()).isEmpty();
    }

    private List<String> run(Path snappyTempDirectory, Class<?> program)
            throws IOException, InterruptedException {
        var process =
                new ProcessBuilder(
                                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                                "--enable-native-access=ALL-UNNAMED",
                                "-Dorg.xerial.snappy.tempdir=" + snappyTempDirectory,
                                "-cp",
                                System.getProperty("java.class.path"),
                                program.getName(),
                                root.resolve("data").toString())
                        .redirectError(ProcessBuilder.Redirect.DISCARD)
                        .start();
        var output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor(10, TimeUnit.SECONDS)).isTrue();
        return output.lines().toList();
    }

    static final class Program {
        private static final int ATTRIBUTES_AT = 21;

        public static void main(String[] args) throws IOException {
            var root = Files.createDirectories(Path.of(args[0]));
            var compressing = LogConfig.defaults().with("compression.type", "snappy");
            try (var plain = LogFixture.on(root.resolve("plain"))) {
                appendAndPrint(
                        "snappy from a client", plain, batchWithCodec(CompressionType.SNAPPY));
            }
            try (var fixture = new LogFixture(root, Disk.system(), compressing)) {
                appendAndPrint("snappy for a topic", fixture, batchOf(3));
            }
            Codecs.problems().forEach(System.out::println);
        }

        private static ByteBuffer batchWithCodec(CompressionType codec) {
            var batch = batchOf(3);
            batch.put(ATTRIBUTES_AT + 1, codec.id);
            BatchLayout.updateCrc(batch, 0, batch.remaining());
            return batch;
        }

        private static void appendAndPrint(String label, LogFixture fixture, ByteBuffer batch) {
            var result =
                    fixture.log.append(
                            batch, AppendMode.CLIENT, LogFixture.EPOCH, fixture.clock.wallMs());
            System.out.println(
                    label
                            + ": "
                            + (result instanceof Rejected rejected ? rejected.error() : result));
        }
    }
}

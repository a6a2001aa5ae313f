package io.moldau.cli.records;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.app.InProcessNodes;
import io.moldau.broker.app.TestNodes;
import io.moldau.cli.common.CliSession;
import io.moldau.cli.common.ExitStatus;
import io.moldau.cli.common.OutputTarget;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// `moldau consume --group`: the next consumer receives exactly the records that the previous one
/// did not print.
class ConsumeInGroupTest {
    private static final int RECORDS = 1500;
    private static final List<String> ALL =
            IntStream.range(0, RECORDS).mapToObj(Integer::toString).toList();

    @TempDir static Path directory;
    private static InProcessNodes node;

    @BeforeAll
    static void start() {
        node = TestNodes.standalone(directory);
        node.commands().run("topics create one -p 1");
        node.commands().run("topics create several -p 3");
        produce("one");
        produce("several");
    }

    @AfterAll
    static void stop() {
        node.close();
    }

    @Test
    void theNextConsumerResumesAfterTheCountedRecords() {
        // when
        var first = node.commands().run("consume one -G count -c 10");
        var second = node.commands().run("consume one -G count -c 10");

        // then
        assertThat(first).isEqualTo(ALL.subList(0, 10));
        assertThat(second).isEqualTo(ALL.subList(10, 20));
    }

    @Test
    void printsEveryRecordOfSeveralPartitionsOnce() {
        // when
        var printed = new ArrayList<>(node.commands().run("consume several -G partitions -c 700"));
        printed.addAll(node.commands().run("consume several -G partitions -c 1"));
        printed.addAll(node.commands().run("consume several -G partitions -e"));

        // then
        assertThat(printed).containsExactlyInAnyOrderElementsOf(ALL);
    }

    @Test
    void commitsForAGroupIdInTheClientSettings() {
        // when
        node.commands().run("consume one -X group.id=setting -c 10");

        // then
        assertThat(node.commands().run("consume one -G setting -c 1")).containsExactly("10");
    }

    @Test
    void commitsThePositionEvenIfNothingWasPrinted() {
        // given
        node.commands().run("topics create quiet -p 2");
        var fromTheEnd = "consume quiet -G quiet -X auto.offset.reset=latest -e";
        assertThat(node.commands().run(fromTheEnd)).isEmpty();

        // when
        produce("quiet");

        // then
        assertThat(node.commands().run(fromTheEnd)).containsExactlyInAnyOrderElementsOf(ALL);
    }

    @Test
    void doesNotCommitRecordsLeftInAClosedPipe() {
        // given
        var reader = new ClosingPipe(5);

        // when
        node.commands()
                .run(
                        new CliSession(
                                InputStream.nullInputStream(),
                                reader.out(),
                                System.err,
                                false,
                                reader),
                        "consume one -G pipe");

        // then
        assertThat(reader.printed()).isEqualTo(ALL.subList(0, 5));
        assertThat(node.commands().run("consume one -G pipe -c 1")).containsExactly("5");
    }

    @Test
    void doesNotCommitARecordThatCannotBePrinted() {
        // given
        var out = new ByteArrayOutputStream();
        var failing =
                new PrintStream(out, false, StandardCharsets.UTF_8) {
                    @Override
                    public void write(byte[] bytes, int offset, int length) {
                        if (new String(bytes, offset, length, StandardCharsets.UTF_8).equals("7")) {
                            throw new IllegalStateException("this one cannot be printed");
                        }
                        super.write(bytes, offset, length);
                    }
                };

        // when
        int status =
                node.commands()
                        .status(
                                new CliSession(
                                        InputStream.nullInputStream(),
                                        failing,
                                        nullOutput(),
                                        false),
                                "consume one -G format");

        // then
        assertThat(status).isEqualTo(ExitStatus.FAILURE);
        assertThat(node.commands().run("consume one -G format -c 1")).containsExactly("7");
    }

    /// Reads lines as `head` does, then closes the pipe.
    private static final class ClosingPipe extends OutputStream implements OutputTarget {
        private final int lines;
        private final StringBuilder read = new StringBuilder();
        private int unread;

        ClosingPipe(int lines) {
            this.lines = lines;
        }

        PrintStream out() {
            return new PrintStream(this, false, StandardCharsets.UTF_8);
        }

        @Override
        public int unread() {
            return unread;
        }

        @Override
        public boolean isAbandoned() {
            return unread > 0;
        }

        List<String> printed() {
            return read.toString().lines().toList();
        }

        @Override
        public void write(int b) throws IOException {
            write(new byte[] {(byte) b}, 0, 1);
        }

        /// The pipe buffers one more record, which is never read, before it is closed.
        @Override
        public void write(byte[] bytes, int offset, int length) throws IOException {
            var text = new String(bytes, offset, length, StandardCharsets.UTF_8);
            if (printed().size() < lines || !read.toString().endsWith("\n")) {
                read.append(text);
            } else if (unread < 2) {
                unread += length;
            } else {
                throw new IOException("Broken pipe");
            }
        }
    }

    private static void produce(String topic) {
        var input =
                new ByteArrayInputStream(
                        ALL.stream()
                                .collect(Collectors.joining("\n"))
                                .getBytes(StandardCharsets.UTF_8));
        node.commands()
                .run(new CliSession(input, nullOutput(), System.err, false), "produce " + topic);
    }

    private static PrintStream nullOutput() {
        return new PrintStream(OutputStream.nullOutputStream(), false, StandardCharsets.UTF_8);
    }
}

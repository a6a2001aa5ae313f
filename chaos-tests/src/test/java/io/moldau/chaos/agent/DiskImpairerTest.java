package io.moldau.chaos.agent;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.WRITE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.moldau.env.Disk;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Impairs a directory of a real JVM.
@Timeout(120)
@EnabledOnOs(value = OS.LINUX, disabledReason = "reads /proc")
class DiskImpairerTest {
    @TempDir private static Path home;
    private static Path disk;
    private static Process process;
    private static DiskImpairer impairer;

    /// Runs each command of its input on a new thread, and prints one line for it.
    static final class Subject {
        private Subject() {}

        public static void main(String[] arguments) throws IOException {
            var disk = Path.of(arguments[0]);
            var input = new BufferedReader(new InputStreamReader(System.in, UTF_8));
            try (var file = FileChannel.open(disk.resolve("open"), CREATE, WRITE)) {
                for (var line = input.readLine(); line != null; line = input.readLine()) {
                    var command = line;
                    Thread.ofPlatform().daemon().start(() -> respond(command, disk, file));
                }
            }
        }

        private static void respond(String command, Path disk, FileChannel file) {
            Object response = command;
            try {
                switch (command) {
                    case "write" -> file.write(ByteBuffer.allocate(1), 0);
                    case "sync" -> file.force(false);
                    case "create" -> Files.createFile(disk.resolve("new"));
                    case "delete" -> Files.deleteIfExists(disk.resolve("new"));
                    case "other" -> Files.writeString(disk.resolveSibling("disk-2"), "x");
                    case "node" -> response = Disk.system().usableBytes(disk);
                    case "free" -> response = Files.getFileStore(disk).getUsableSpace();
                    case "unallocated" -> response = disk.toFile().getFreeSpace();
                    default -> response = isAnyThreadDelayed();
                }
            } catch (IOException e) {
                response = e;
            }
            System.out.println(response);
        }

        private static boolean isAnyThreadDelayed() {
            return Thread.getAllStackTraces().values().stream()
                    .flatMap(Arrays::stream)
                    .anyMatch(frame -> frame.getMethodName().equals("delay"));
        }
    }

    @BeforeAll
    static void start() throws IOException {
        disk = Files.createDirectory(home.resolve("disk")).toRealPath();
        impairer = new DiskImpairer(home);
        process =
                new ProcessBuilder(
                                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                                DiskImpairer.JVM_OPTION,
                                "-XX:TieredStopAtLevel=1",
                                "-cp",
                                System.getProperty("java.class.path"),
                                Subject.class.getName(),
                                disk.toString())
                        .redirectError(ProcessBuilder.Redirect.DISCARD)
                        .start();
        assertThat(call("other")).isEqualTo("other");
    }

    @AfterAll
    static void stop() throws InterruptedException {
        process.destroyForcibly().waitFor();
    }

    private static void send(String command) throws IOException {
        process.outputWriter().write(command + "\n");
        process.outputWriter().flush();
    }

    private static String call(String command) throws IOException {
        send(command);
        return process.inputReader().readLine();
    }

    @ParameterizedTest
    @ValueSource(strings = {"write", "sync", "create", "delete"})
    void aHungDirectoryBlocksAnOperationUntilItIsReverted(String operation) throws IOException {
        try (var _ = impairer.impair(process.pid(), disk, DiskImpairment.HUNG)) {
            send(operation);
            await().atMost(Duration.ofMinutes(1)).until(() -> call("delayed").equals("true"));
            assertThat(call("other")).isEqualTo("other");
        }

        assertThat(process.inputReader().readLine()).isEqualTo(operation);
    }

    @Test
    void limitsTheFreeSpaceUntilItIsReverted() throws IOException {
        try (var _ = impairer.impair(process.pid(), disk, DiskImpairment.withUsableBytes(7))) {
            assertThat(call("node")).isEqualTo("7");
            assertThat(call("free")).isEqualTo("7");
            assertThat(call("unallocated")).isEqualTo("7");
        }

        assertThat(Long.parseLong(call("free"))).isGreaterThan(7);
    }
}

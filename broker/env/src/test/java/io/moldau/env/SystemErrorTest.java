package io.moldau.env;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.FileOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import org.junit.jupiter.api.Test;

/// Provokes real system errors, with Korean messages if that translation is installed.
class SystemErrorTest {
    @Test
    void identifiesSystemErrorsInAnyLocale() throws Exception {
        // given
        var java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
        var line =
                "ulimit -n 60 && exec '%s' -XX:+UseSerialGC --enable-native-access=ALL-UNNAMED -cp '%s' %s"
                        .formatted(
                                java,
                                System.getProperty("java.class.path"),
                                SystemErrorTest.class.getName());
        var process = new ProcessBuilder("sh", "-c", line).redirectErrorStream(true);
        process.environment().put("LC_ALL", "C.UTF-8");
        process.environment().put("LANGUAGE", "ko");

        // when
        var run = process.start();
        var output = new String(run.getInputStream().readAllBytes(), StandardCharsets.UTF_8);

        // then
        assertThat(output.lines()).containsExactly("TOO_MANY_FILES", "NO_SPACE", "ADDRESS_IN_USE");
    }

    /// The child process, which provokes three errors.
    public static void main(String[] args) throws ClassNotFoundException {
        // Preload the class: it is read from a file, and no file descriptor is available later.
        Class.forName(
                SystemError.class.getName() + "$Messages",
                false,
                SystemError.class.getClassLoader());
        var open = new ArrayList<FileChannel>();
        printError(() -> {
            while (true) {
                open.add(FileChannel.open(Path.of("/dev/null")));
            }
        });
        printError(() -> {
            for (var channel : open) {
                channel.close();
            }
            try (var full = new FileOutputStream("/dev/full")) {
                full.write(0);
            }
        });
        printError(() -> {
            try (var first = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
                new ServerSocket(first.getLocalPort(), 1, first.getInetAddress()).close();
            }
        });
    }

    private interface Attempt {
        void run() throws IOException;
    }

    private static void printError(Attempt attempt) {
        try {
            attempt.run();
        } catch (IOException error) {
            System.out.println(SystemError.of(error).map(Enum::name).orElse(error.toString()));
        }
    }
}

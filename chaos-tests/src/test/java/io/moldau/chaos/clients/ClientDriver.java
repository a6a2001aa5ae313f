package io.moldau.chaos.clients;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.util.List;

/// The command loop of a Java driver program. It depends only on the JDK, because it runs on the
/// class path of every client version.
abstract class ClientDriver {
    static final int KEYS = 100;
    static final int POLL_MS = 200;
    private static final String FILLER =
            "|" + "the quick brown fox jumps over the lazy dog, ".repeat(3);

    final String bootstrap;

    ClientDriver(String bootstrap) {
        this.bootstrap = bootstrap;
    }

    /// Sends the records and returns when all are acknowledged.
    abstract void produce(String topic, String codec, long from, int count) throws Exception;

    /// Runs the `transact` command, as described in the package documentation.
    ///
    /// @return the reason if the library does not support it, otherwise null
    String transact(String topic, String group) throws Exception {
        return "not implemented for this library";
    }

    abstract void join(String group, List<String> topics);

    abstract void leave() throws Exception;

    static String keyOf(long i) {
        return "k" + i % KEYS;
    }

    static String valueOf(long i) {
        return i + FILLER;
    }

    static String recordNumber(String value) {
        return value.substring(0, value.indexOf('|'));
    }

    static void emit(String event, Object... fields) {
        var line = new StringBuilder(event).append('\t').append(System.currentTimeMillis());
        for (var field : fields) {
            line.append('\t').append(field);
        }
        synchronized (ClientDriver.class) {
            System.out.println(line);
        }
    }

    final void runCommandLoop() throws IOException {
        var commands = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        for (var line = commands.readLine(); line != null; line = commands.readLine()) {
            try {
                execute(line.split(" ", -1));
            } catch (Exception e) {
                emit("failed", String.valueOf(e).replace('\n', ' '));
            }
        }
        System.exit(0); // Client threads must not keep the process alive.
    }

    private void execute(String[] words) throws Exception {
        switch (words[0]) {
            case "produce" -> {
                int count = Integer.parseInt(words[4]);
                produce(words[1], words[2], Long.parseLong(words[3]), count);
                emit("produced", count);
            }
            case "transact" -> {
                var reason = transact(words[1], words[2]);
                emit(reason == null ? "produced" : "cannot", reason == null ? "10" : reason);
            }
            case "join" -> join(words[1], List.of(words[2].split(",", -1)));
            case "leave" -> {
                leave();
                emit("left");
            }
            default -> throw new IllegalArgumentException(words[0]);
        }
    }
}

package io.moldau.chaos.exposure;

import static org.awaitility.Awaitility.await;

import io.moldau.chaos.packages.Shell;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// Reads the sockets of a network namespace that accept connections or datagrams.
public final class ListeningSockets {
    private static final List<String> TABLES = List.of("tcp", "tcp6", "udp", "udp6");
    private static final String TCP_LISTEN = "0A";
    private static final String UNIX_LISTEN = "00010000";
    private static final String UNIX_DATAGRAM = "0002";

    /// The start of the range from which the kernel of a new namespace chooses ports.
    private static final int FIRST_RANDOM_PORT = 32_768;

    private ListeningSockets() {}

    /// Returns who can reach each socket, by names such as `tcp/9092`. Sockets on 127.0.0.1 and ::1
    /// count as one, because not every machine has IPv6.
    ///
    /// @param net the directory `/proc/PID/net` of a process in the namespace
    static Map<String, String> of(Path net) throws IOException {
        var sockets = new TreeMap<>(ofInternet(net));
        for (var fields : rows(net.resolve("unix"))) {
            if (fields.length > 7
                    && (fields[3].equals(UNIX_LISTEN) || fields[4].equals(UNIX_DATAGRAM))) {
                sockets.put("unix/" + fields[7], "Local");
            }
        }
        return sockets;
    }

    /// Returns the TCP and UDP sockets of the namespace in which `shell` runs, once its node has
    /// opened the port between nodes, which is the last.
    ///
    /// @param copies receives copies of the kernel's tables
    public static Map<String, String> ofInternet(Shell shell, Path copies)
            throws IOException, InterruptedException {
        await().atMost(Duration.ofMinutes(2))
                .until(() -> copyAndRead(shell, copies).containsKey("tcp/9094"));
        return ofInternet(copies);
    }

    private static Map<String, String> copyAndRead(Shell shell, Path copies)
            throws IOException, InterruptedException {
        for (var table : TABLES) {
            Files.writeString(
                    copies.resolve(table),
                    shell.run("[ ! -e \"$1\" ] || cat \"$1\"", "/proc/net/" + table));
        }
        return ofInternet(copies);
    }

    private static Map<String, String> ofInternet(Path net) throws IOException {
        var sockets = new TreeMap<String, String>();
        for (var table : TABLES) {
            var protocol = table.substring(0, 3);
            for (var fields : rows(net.resolve(table))) {
                if (protocol.equals("udp") || fields[3].equals(TCP_LISTEN)) {
                    var address = fields[1].split(":", 2);
                    int port = Integer.parseInt(address[1], 16);
                    sockets.merge(
                            protocol + "/" + (port < FIRST_RANDOM_PORT ? port : "random"),
                            reachOf(address[0]),
                            (one, other) -> one.contains(other) ? one : one + ", " + other);
                }
            }
        }
        return sockets;
    }

    /// @param address in hexadecimal words of 32 bits, each with its lowest byte first
    private static String reachOf(String address) {
        if (address.matches("(0{16}FFFF0000)?.{6}7F|0{24}01000000")) {
            return "Loopback";
        }
        return address.matches("(0{16}FFFF)?0+") ? "All interfaces" : address;
    }

    /// A kernel without IPv6 has no tables for it.
    private static List<String[]> rows(Path table) throws IOException {
        if (table.toString().endsWith("6") && Files.notExists(table)) {
            return List.of();
        }
        return Files.readAllLines(table).stream()
                .skip(1)
                .map(line -> line.strip().split(" +", -1))
                .toList();
    }
}

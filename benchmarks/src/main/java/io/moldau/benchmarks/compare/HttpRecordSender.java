package io.moldau.benchmarks.compare;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.util.stream.Collectors.joining;

import java.io.BufferedInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.util.Collections;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;

/// Sends requests of the REST Proxy's v2 with JSON values. Each connection has one in flight. The
/// requests are encoded beforehand, so that the client takes little CPU from the node.
///
/// @param values JSON
@SuppressWarnings("ArrayRecordComponent") // Never compared.
public record HttpRecordSender(int port, int connections, int batchRecords, byte[][] values) {
    private static final String LENGTH_HEADER = "content-length: ";
    private static final int DISTINCT_REQUESTS = 10;

    /// Returns when all records are acknowledged.
    public void send(String topic, int requestCount)
            throws InterruptedException, ExecutionException {
        var requests =
                IntStream.range(0, DISTINCT_REQUESTS).mapToObj(i -> encode(topic, i)).toList();
        var next = new AtomicInteger();
        Callable<Void> connection =
                () -> {
                    try (var socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
                        socket.setTcpNoDelay(true);
                        var in = new BufferedInputStream(socket.getInputStream(), 64 << 10);
                        for (int i = next.getAndIncrement();
                                i < requestCount;
                                i = next.getAndIncrement()) {
                            socket.getOutputStream().write(requests.get(i % requests.size()));
                            readResponse(in);
                        }
                    }
                    return null;
                };
        try (var threads = Executors.newFixedThreadPool(connections)) {
            for (var result : threads.invokeAll(Collections.nCopies(connections, connection))) {
                result.get();
            }
        }
    }

    private byte[] encode(String topic, int number) {
        var body =
                IntStream.range(number * batchRecords, (number + 1) * batchRecords)
                        .mapToObj(i -> new String(values[i % values.length], US_ASCII))
                        .collect(joining("},{\"value\":", "{\"records\":[{\"value\":", "}]}"));
        return "POST /topics/%s HTTP/1.1\r\nHost: 127.0.0.1\r\nContent-Type: application/vnd.kafka.json.v2+json\r\nContent-Length: %s\r\n\r\n%s"
                .formatted(topic, body.length(), body)
                .getBytes(US_ASCII);
    }

    private static void readResponse(InputStream in) throws IOException {
        var status = readLine(in);
        int length = 0;
        for (var line = readLine(in); !line.isEmpty(); line = readLine(in)) {
            if (line.toLowerCase(Locale.ROOT).startsWith(LENGTH_HEADER)) {
                length = Integer.parseInt(line.substring(LENGTH_HEADER.length()));
            }
        }
        if (!status.startsWith("HTTP/1.1 200")) {
            throw new IOException(status + ": " + new String(in.readNBytes(length), US_ASCII));
        }
        in.skipNBytes(length);
    }

    private static String readLine(InputStream in) throws IOException {
        var line = new StringBuilder();
        for (int next = in.read(); next != '\n'; next = in.read()) {
            if (next < 0) {
                throw new EOFException("the node has closed the connection");
            }
            line.append((char) next);
        }
        return line.toString().strip();
    }
}

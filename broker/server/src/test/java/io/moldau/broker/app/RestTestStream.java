package io.moldau.broker.app;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.Socket;

/// A request with a chunked body, whose response can be read while it is sent. In both, `'` stands
/// for `"`.
final class RestTestStream implements AutoCloseable {
    private final Socket socket;
    private final InputStream in;

    RestTestStream(RestTestClient client, String path) throws IOException {
        var http = client.http();
        socket = http.sockets().createSocket(InetAddress.getLoopbackAddress(), http.port());
        socket.setSoTimeout(30_000);
        in = new BufferedInputStream(socket.getInputStream());
        var head = new StringBuilder("POST " + path + " HTTP/1.1\r\nHost: localhost\r\n");
        http.headers().forEach((name, value) -> head.append(name + ": " + value + "\r\n"));
        write(head + "Content-Type: application/json\r\nTransfer-Encoding: chunked\r\n\r\n");
    }

    /// An empty text ends the body.
    RestTestStream send(String text) throws IOException {
        int length = text.getBytes(UTF_8).length;
        write(Integer.toHexString(length) + "\r\n" + text.replace('\'', '"') + "\r\n");
        return this;
    }

    private void write(String text) throws IOException {
        socket.getOutputStream().write(text.getBytes(UTF_8));
    }

    /// Reads the head of the response.
    int status() throws IOException {
        var line = line();
        int status = Integer.parseInt(line.split(" ", 3)[1]);
        while (!line.isEmpty()) {
            line = line();
        }
        return status;
    }

    /// Returns an empty text for the last chunk.
    ///
    /// @throws EOFException if the response ends without it
    String chunk() throws IOException {
        var bytes = in.readNBytes(Integer.parseInt(line(), 16));
        line();
        return new String(bytes, UTF_8).replace('"', '\'');
    }

    private String line() throws IOException {
        var line = new StringBuilder();
        for (int next = in.read(); next != '\n'; next = in.read()) {
            if (next < 0) {
                throw new EOFException();
            }
            line.append((char) next);
        }
        return line.toString().strip();
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}

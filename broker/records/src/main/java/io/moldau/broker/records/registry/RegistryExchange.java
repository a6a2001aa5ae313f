package io.moldau.broker.records.registry;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.moldau.env.HttpUrl;
import java.io.IOException;
import java.util.Objects;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLPeerUnverifiedException;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/// One request to one address of a registry. It has no timeout: on a virtual thread, an interrupt
/// closes its socket.
@NullMarked
record RegistryExchange(RegistryConfig config, HttpUrl url, String method, @Nullable String body) {
    private static final int RESPONSE_BYTES_MAX = 4 << 20;
    private static final String CONTENT_TYPE = "application/vnd.schemaregistry.v1+json";

    /// @param retryAfter the header of that name, or ""
    record Reply(int status, String retryAfter, String body) {}

    Reply send() throws IOException {
        try {
            return exchange();
        } catch (IOException failure) {
            // The JDK has no type for a certificate that a hostname verifier rejects.
            throw String.valueOf(failure.getMessage()).startsWith("Wrong HTTPS hostname")
                    ? new SSLPeerUnverifiedException("its certificate does not name " + url.host())
                    : failure;
        }
    }

    private Reply exchange() throws IOException {
        var connection = url.connection();
        if (connection instanceof HttpsURLConnection https && config.tls() != null) {
            config.tls().applyTo(https);
        }
        connection.setRequestMethod(method);
        connection.setRequestProperty("Confluent-Accept-Unknown-Properties", "true");
        // The JDK's own value identifies Confluent's Java client, which gets no Protobuf editions.
        connection.setRequestProperty("User-Agent", "moldau");
        connection.setRequestProperty("Accept", CONTENT_TYPE + ", application/json");
        if (config.authorization() != null) {
            connection.setRequestProperty("Authorization", config.authorization());
        }
        if (body != null) {
            connection.setRequestProperty("Content-Type", CONTENT_TYPE);
            connection.setDoOutput(true);
            try (var out = connection.getOutputStream()) {
                out.write(body.getBytes(UTF_8));
            }
        }
        int status = connection.getResponseCode();
        if (status < 0) {
            throw new IOException("the response is not HTTP");
        }
        try (var in = status < 400 ? connection.getInputStream() : connection.getErrorStream()) {
            byte[] bytes = in == null ? new byte[0] : in.readNBytes(RESPONSE_BYTES_MAX + 1);
            if (bytes.length > RESPONSE_BYTES_MAX) {
                connection.disconnect();
                throw new IOException(
                        "the response exceeds %s MiB".formatted(RESPONSE_BYTES_MAX >> 20));
            }
            if (in != null && bytes.length < connection.getContentLengthLong()) {
                throw new IOException("the connection was closed during the response");
            }
            return new Reply(
                    status,
                    Objects.requireNonNullElse(connection.getHeaderField("Retry-After"), ""),
                    new String(bytes, UTF_8));
        }
    }
}

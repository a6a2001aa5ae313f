package io.moldau.broker.metrics;

import io.moldau.peer.HostNames;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.zip.GZIPOutputStream;
import javax.net.ssl.HttpsURLConnection;
import org.apache.kafka.shaded.io.opentelemetry.proto.collector.metrics.v1.ExportMetricsServiceRequest;

/// An OpenTelemetry collector that takes metrics over HTTP.
///
/// @param headers with which it knows who sends them
public record Collector(URI address, Map<String, String> headers) {
    private static final String PATH = "/v1/metrics";
    private static final int TIMEOUT_MS = 10_000;

    /// Both as OpenTelemetry has them.
    ///
    /// @param endpoint where the path for metrics begins
    /// @param headers `name=value,name=value`, with escapes as in a URL
    public static Collector at(String endpoint, String headers) {
        var base = endpoint.replaceAll("/+$", "");
        var byName = new LinkedHashMap<String, String>();
        for (var header : headers.split(",", -1)) {
            int equals = header.indexOf('=');
            if (equals > 0) {
                byName.put(
                        header.substring(0, equals).strip(),
                        unescaped(header.substring(equals + 1).strip()));
            }
        }
        return new Collector(URI.create(base.endsWith(PATH) ? base : base + PATH), byName);
    }

    private static String unescaped(String value) {
        try {
            return URLDecoder.decode(value.replace("+", "%2B"), StandardCharsets.UTF_8);
        } catch (IllegalArgumentException noEscapes) {
            return value;
        }
    }

    /// Asks for nothing but a connection.
    ///
    /// @throws IOException there is none
    void reach() throws IOException {
        var url = address.toURL(); // Unlike URI, it parses host names with an underscore.
        int port = url.getPort() < 0 ? url.getDefaultPort() : url.getPort();
        try (var socket = new Socket()) {
            socket.connect(new InetSocketAddress(url.getHost(), port), TIMEOUT_MS);
        }
    }

    /// @throws IOException it did not take them
    void send(ExportMetricsServiceRequest metrics) throws IOException {
        var connection = (HttpURLConnection) address.toURL().openConnection();
        if (connection instanceof HttpsURLConnection tls && tls.getURL().getHost().contains("_")) {
            tls.setHostnameVerifier(HostNames::isNamed);
        }
        connection.setConnectTimeout(TIMEOUT_MS);
        connection.setReadTimeout(TIMEOUT_MS);
        connection.setInstanceFollowRedirects(false);
        connection.setDoOutput(true);
        connection.setRequestProperty("Content-Type", "application/x-protobuf");
        connection.setRequestProperty("Content-Encoding", "gzip");
        headers.forEach(connection::setRequestProperty);
        try (var body = new GZIPOutputStream(connection.getOutputStream())) {
            metrics.writeTo(body);
        }
        int status = connection.getResponseCode();
        var answer = status < 400 ? connection.getInputStream() : connection.getErrorStream();
        if (answer != null) {
            answer.close();
        }
        if (status != HttpURLConnection.HTTP_OK) {
            throw new IOException("it answers with status " + status);
        }
    }
}

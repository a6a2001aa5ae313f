package io.moldau.broker.metrics;

import com.google.protobuf.InvalidProtocolBufferException;
import io.moldau.broker.config.BrokerConfig;
import io.moldau.env.HttpUrl;
import io.opentelemetry.proto.collector.metrics.v1.ExportMetricsPartialSuccess;
import io.opentelemetry.proto.collector.metrics.v1.ExportMetricsServiceRequest;
import io.opentelemetry.proto.collector.metrics.v1.ExportMetricsServiceResponse;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.util.Optional;
import java.util.zip.GZIPOutputStream;
import javax.net.ssl.HttpsURLConnection;

/// An OpenTelemetry collector that receives metrics over OTLP/HTTP.
public final class OtlpCollector {
    private static final int RESPONSE_BYTES_MAX = 64 * 1024;

    private final URI address;
    private final OtlpSettings settings;

    private OtlpCollector(URI address, OtlpSettings settings) {
        this.address = address;
        this.settings = settings;
    }

    /// Returns empty if no endpoint is configured or the export is disabled.
    public static Optional<OtlpCollector> of(BrokerConfig config) {
        return OtlpSettings.endpoint(config)
                .map(address -> new OtlpCollector(address, OtlpSettings.of(config)));
    }

    URI address() {
        return address;
    }

    /// Opens and closes a connection without sending a request.
    ///
    /// @throws IOException if the collector is unreachable
    void checkReachable() throws IOException {
        var url = HttpUrl.of(address);
        try (var socket = new Socket()) {
            socket.connect(new InetSocketAddress(url.host(), url.port()), settings.timeoutMs());
        }
    }

    /// @return the rejected data points and warnings; the default instance if there are none
    /// @throws IOException if the whole request failed
    ExportMetricsPartialSuccess send(ExportMetricsServiceRequest metrics) throws IOException {
        var connection = open();
        try (var body =
                settings.gzip()
                        ? new GZIPOutputStream(connection.getOutputStream())
                        : connection.getOutputStream()) {
            metrics.writeTo(body);
        }
        int status = connection.getResponseCode();
        try (var response =
                status < 400 ? connection.getInputStream() : connection.getErrorStream()) {
            if (status / 100 != 2) {
                throw new IOException("HTTP status " + status);
            }
            return partialSuccess(response.readNBytes(RESPONSE_BYTES_MAX));
        }
    }

    private HttpURLConnection open() throws IOException {
        var connection = HttpUrl.of(address).connection();
        if (connection instanceof HttpsURLConnection tls) {
            settings.sslContext()
                    .ifPresent(context -> tls.setSSLSocketFactory(context.getSocketFactory()));
        }
        connection.setConnectTimeout(settings.timeoutMs());
        connection.setReadTimeout(settings.timeoutMs());
        connection.setDoOutput(true);
        connection.setRequestProperty("Content-Type", "application/x-protobuf");
        if (settings.gzip()) {
            connection.setRequestProperty("Content-Encoding", "gzip");
        }
        settings.headers().forEach(connection::setRequestProperty);
        return connection;
    }

    /// Some receivers acknowledge with a body in another format, which reports no rejection.
    private static ExportMetricsPartialSuccess partialSuccess(byte[] response) {
        try {
            return ExportMetricsServiceResponse.parseFrom(response).getPartialSuccess();
        } catch (InvalidProtocolBufferException _) {
            return ExportMetricsPartialSuccess.getDefaultInstance();
        }
    }
}

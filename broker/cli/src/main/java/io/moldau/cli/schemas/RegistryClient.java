package io.moldau.cli.schemas;

import static io.moldau.broker.records.value.CodecException.quote;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.moldau.broker.records.registry.RegistryTransport;
import io.moldau.broker.text.Json;
import io.moldau.cli.common.CliException;
import io.moldau.cli.endpoint.ListenerRegistry;
import io.moldau.cli.text.Table;
import java.net.URLEncoder;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/// Sends the requests of Confluent's API to any registry.
@NullMarked
public record RegistryClient(RegistryTransport transport) {
    public static String segment(String subject) {
        return URLEncoder.encode(subject, UTF_8).replace("+", "%20");
    }

    public static int number(@Nullable Object value) {
        if (value instanceof Long number && number == number.intValue()) {
            return number.intValue();
        }
        throw CliException.failure(
                "A schema registry has given %s for an id or a version.".formatted(quote(value)));
    }

    public RegistryTransport.Response request(
            String method, String path, @Nullable Map<String, ?> body) {
        return transport.send(
                method,
                path,
                body == null ? null : Json.of(body),
                System.nanoTime() + ListenerRegistry.TIMEOUT.toNanos());
    }

    /// Returns the JSON of the response.
    ///
    /// @throws CliException with the registry's message
    public Object send(String method, String path, @Nullable Map<String, ?> body) {
        return successOf(request(method, path, body));
    }

    /// Returns empty if the registry lacks the resource.
    public Optional<Object> find(String path) {
        var response = request("GET", path, null);
        return response.isNotFound() ? Optional.empty() : Optional.of(successOf(response));
    }

    private static Object successOf(RegistryTransport.Response response) {
        if (response.errorCode() != 0) {
            throw CliException.failure(Table.printable(response.json().toString()));
        }
        return response.json();
    }
}

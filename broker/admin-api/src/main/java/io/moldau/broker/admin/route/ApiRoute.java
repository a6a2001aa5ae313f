package io.moldau.broker.admin.route;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.moldau.broker.admin.json.JsonReader;
import io.moldau.broker.admin.json.JsonType;
import io.moldau.broker.admin.model.Page;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// One operation of the admin API.
///
/// The fields of the request are read from the placeholders of the path, from the query for GET and
/// DELETE, and from a JSON body otherwise.
///
/// @param path relative to [ApiRoutes#PREFIX]
/// @param response null for a [Download]
/// @param <Q> the request
/// @param <S> the response
public record ApiRoute<Q, S>(
        String method,
        String path,
        Class<Q> requestClass,
        JsonType.Struct request,
        JsonType.@Nullable Struct response,
        Permission permission,
        String summary) {

    /// @param line the method and the path, such as `GET /topics`
    static <Q, S> ApiRoute<Q, S> of(
            String line,
            Class<Q> request,
            Class<S> response,
            Permission permission,
            String summary) {
        return create(
                line,
                request,
                response == Download.class ? null : JsonType.of(response),
                permission,
                summary);
    }

    /// Returns a route that responds with a [Page].
    static <Q, T> ApiRoute<Q, Page<T>> list(
            String line, Class<Q> request, Class<T> item, Permission permission, String summary) {
        return create(line, request, JsonType.pageOf(item), permission, summary);
    }

    private static <Q, S> ApiRoute<Q, S> create(
            String line,
            Class<Q> request,
            JsonType.@Nullable Struct response,
            Permission permission,
            String summary) {
        var parts = line.split(" ", 2);
        return new ApiRoute<>(
                parts[0], parts[1], request, JsonType.of(request), response, permission, summary);
    }

    public boolean hasBody() {
        return !method.equals("GET") && !method.equals("DELETE");
    }

    /// Returns true if the path has a placeholder for the field.
    public boolean isInPath(String field) {
        return path.contains("{" + field + "}");
    }

    /// Returns the decoded values of the placeholders; empty if the path is another one.
    public Optional<Map<String, String>> match(String rawPath) {
        return PathTemplate.match(path, rawPath);
    }

    /// Parses the body of a successful response.
    @SuppressWarnings("unchecked") // The factory methods derive `response` from S.
    public S readResponse(byte[] body) {
        return (S)
                (response == null
                        ? new Download("", new String(body, UTF_8), Map.of())
                        : JsonReader.readResponse(response, body));
    }

    @Override
    public String toString() {
        return method + " " + path;
    }
}

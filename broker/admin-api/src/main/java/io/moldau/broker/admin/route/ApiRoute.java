package io.moldau.broker.admin.route;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.moldau.broker.admin.json.JsonReader;
import io.moldau.broker.admin.json.JsonType;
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
    @SuppressWarnings("unchecked") // ApiRoutes derives `response` from S.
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

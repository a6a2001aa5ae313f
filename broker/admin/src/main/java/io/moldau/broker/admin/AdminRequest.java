package io.moldau.broker.admin;

import io.moldau.broker.admin.route.ApiException;
import io.moldau.broker.admin.route.NameFilter;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// An HTTP request that matches a [Route].
///
/// @param pathParameters the decoded values of the placeholders in the route's path
/// @param rawQuery the query before percent-decoding; `null` if there is none
/// @param accept the `Accept` header; `null` if there is none
/// @param usesAlias whether the path is an alias, whose page has other column names
/// @param names what the client may see
record AdminRequest(
        Map<String, String> pathParameters,
        @Nullable String rawQuery,
        @Nullable String accept,
        boolean usesAlias,
        NameFilter names) {

    /// Returns a required parameter from the path, or else from the query. The query is
    /// form-encoded, so `+` is a space. Other query parameters are ignored.
    ///
    /// @throws ApiException if the parameter is missing or repeated
    String parameter(String name) {
        var fromPath = pathParameters.get(name);
        if (fromPath != null) {
            return fromPath;
        }
        var values = queryValues(name);
        if (values.size() != 1) {
            throw ApiException.invalid(
                    "The query parameter '%s' is %s."
                            .formatted(name, values.isEmpty() ? "required" : "repeated"));
        }
        return values.getFirst();
    }

    /// Returns true if the query has `name=true`.
    boolean isSet(String name) {
        return queryValues(name).contains("true");
    }

    /// The HTTP server has already rejected malformed escape sequences.
    private List<String> queryValues(String name) {
        var values = new ArrayList<String>();
        for (var pair : Objects.requireNonNullElse(rawQuery, "").split("&", -1)) {
            var parts = pair.split("=", 2);
            if (parts.length == 2
                    && URLDecoder.decode(parts[0], StandardCharsets.UTF_8).equals(name)) {
                values.add(URLDecoder.decode(parts[1], StandardCharsets.UTF_8));
            }
        }
        return values;
    }
}

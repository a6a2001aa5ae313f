package io.moldau.cli.dev.control;

import io.moldau.cli.dev.cluster.Deadline;
import io.moldau.cli.dev.cluster.Parameters;
import java.util.List;
import java.util.Map;

/// One operation of the control endpoint.
///
/// @param name the HTTP method and the path below the base URL, such as `POST /nodes/kill`
/// @param parameters the accepted parameters, besides `timeoutMs`
public record Route(String name, List<String> parameters, Handler handler) {
    /// Performs the operation and returns the fields of the JSON response.
    public interface Handler {
        Map<String, ?> handle(Parameters parameters, Deadline deadline) throws Exception;
    }
}

package io.moldau.broker.admin.cluster;

import io.moldau.broker.admin.json.JsonWriter;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/// This node's side of the calls of [NodeClient].
public final class LocalNode {
    private final int id;
    private final LocalRequests requests;
    private final Map<String, Function<byte[], String>> encodedQueries = new HashMap<>();
    private final Map<String, Function<Object, Object>> queries = new HashMap<>();

    public LocalNode(int id, LocalRequests requests) {
        this.id = id;
        this.requests = requests;
    }

    /// Registers the reader of a query, before the node is used. It may block, and must be
    /// thread-safe.
    public <A, R> void serve(NodeQuery<A, R> query, Function<A, R> reader) {
        queries.put(query.name(), argument -> reader.apply(query.argumentClass().cast(argument)));
        encodedQueries.put(
                query.name(),
                json -> JsonWriter.write(query.result(), reader.apply(query.readArgument(json))));
    }

    int id() {
        return id;
    }

    LocalRequests requests() {
        return requests;
    }

    <A, R> R query(NodeQuery<A, R> query, A argument) {
        return query.resultClass().cast(queries.get(query.name()).apply(argument));
    }

    /// Returns the result as JSON; empty if this version does not have the query.
    Optional<String> query(String name, byte[] argument) {
        return Optional.ofNullable(encodedQueries.get(name)).map(reader -> reader.apply(argument));
    }
}

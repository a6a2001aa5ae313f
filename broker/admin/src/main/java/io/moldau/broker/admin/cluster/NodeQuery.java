package io.moldau.broker.admin.cluster;

import io.moldau.broker.admin.json.JsonReader;
import io.moldau.broker.admin.json.JsonType;

/// A read of state that only one node has. Between nodes, the argument and the result are JSON.
///
/// @param name identifies the query between nodes, and must never change
public record NodeQuery<A, R>(
        String name,
        Class<A> argumentClass,
        JsonType.Struct argument,
        Class<R> resultClass,
        JsonType.Struct result) {
    static <A, R> NodeQuery<A, R> of(String name, Class<A> argument, Class<R> result) {
        return new NodeQuery<>(name, argument, JsonType.of(argument), result, JsonType.of(result));
    }

    A readArgument(byte[] json) {
        return argumentClass.cast(JsonReader.readResponse(argument, json));
    }

    R readResult(byte[] json) {
        return resultClass.cast(JsonReader.readResponse(result, json));
    }
}

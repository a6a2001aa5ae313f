package io.moldau.cli.dev.fault;

import static java.util.stream.Collectors.joining;

import java.util.Arrays;
import java.util.List;
import org.apache.kafka.common.protocol.Errors;

/// What a node does with one request.
public sealed interface RequestFault {
    /// Handles the request normally.
    record None() implements RequestFault {}

    /// Responds with an error for the whole request, without handling it.
    record Fail(Errors error) implements RequestFault {}

    /// Waits before it handles the request.
    record Delay(long delayMs) implements RequestFault {}

    /// Handles the request, and then closes the connection instead of responding.
    record DropResponse() implements RequestFault {}

    /// Handles a `Metadata` request, and omits these nodes from the response's list of brokers.
    record OmitBrokers(List<Integer> nodeIds) implements RequestFault {}

    /// Returns one word that [#decode] accepts.
    default String encode() {
        return switch (this) {
            case None() -> "none";
            case Fail(var error) -> "fail:" + error.name();
            case Delay(var delayMs) -> "delay:" + delayMs;
            case DropResponse() -> "drop";
            case OmitBrokers(var ids) ->
                    "omit:" + ids.stream().map(String::valueOf).collect(joining(","));
        };
    }

    static RequestFault decode(String word) {
        var parts = word.split(":", -1);
        return switch (parts[0]) {
            case "none" -> new None();
            case "fail" -> new Fail(Errors.valueOf(parts[1]));
            case "delay" -> new Delay(Long.parseLong(parts[1]));
            case "drop" -> new DropResponse();
            case "omit" ->
                    new OmitBrokers(
                            Arrays.stream(parts[1].split(",", -1)).map(Integer::valueOf).toList());
            default -> throw new IllegalArgumentException("unknown request fault " + word);
        };
    }
}

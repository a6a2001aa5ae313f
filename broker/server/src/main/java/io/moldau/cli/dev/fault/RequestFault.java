package io.moldau.cli.dev.fault;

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

    /// Returns one word that [#decode] accepts.
    default String encode() {
        return switch (this) {
            case None() -> "none";
            case Fail(var error) -> "fail:" + error.name();
            case Delay(var delayMs) -> "delay:" + delayMs;
            case DropResponse() -> "drop";
        };
    }

    static RequestFault decode(String word) {
        var parts = word.split(":", -1);
        return switch (parts[0]) {
            case "none" -> new None();
            case "fail" -> new Fail(Errors.valueOf(parts[1]));
            case "delay" -> new Delay(Long.parseLong(parts[1]));
            case "drop" -> new DropResponse();
            default -> throw new IllegalArgumentException("unknown request fault " + word);
        };
    }
}

package io.moldau.chaos.timeline;

/// One fault, from its injection until it was reverted.
///
/// @param kind the fault's name on the command line, such as `kill` or `cut`
/// @param target the affected nodes or link, such as `node 2`, `nodes 1,3`, `1 -> 2` or
///     `leader of chaos-0-3`
/// @param beganNanos the time of the injection on the [RunClock]
/// @param endedNanos the time of the revert; equal to `beganNanos` if there is nothing to revert
/// @param said details from the fault injector, or an empty string
public record FaultSpan(String kind, String target, long beganNanos, long endedNanos, String said) {
    public FaultSpan {
        if (endedNanos < beganNanos) {
            throw new IllegalArgumentException(
                    "fault %s on %s ends %s ns before it starts"
                            .formatted(kind, target, beganNanos - endedNanos));
        }
    }
}

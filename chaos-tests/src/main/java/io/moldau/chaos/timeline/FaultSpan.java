package io.moldau.chaos.timeline;

/// One fault, from its injection until it was reverted.
///
/// @param kind the fault's name on the command line, such as `kill` or `cut`
/// @param target the affected nodes or link, such as `node 2`, `nodes 1,3`, `1 -> 2` or `leader of
///   chaos-0-3`
/// @param startNanos the time of the injection on the [RunClock]
/// @param endNanos the time of the revert; equal to `startNanos` if there is nothing to revert
/// @param details details from the fault injector, or an empty string
public record FaultSpan(
        String kind, String target, long startNanos, long endNanos, String details) {
    public FaultSpan {
        if (endNanos < startNanos) {
            throw new IllegalArgumentException(
                    "fault %s on %s ends %s ns before it starts"
                            .formatted(kind, target, startNanos - endNanos));
        }
    }
}

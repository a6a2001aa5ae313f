package io.moldau.broker.telemetry;

/// One value of a series, as pushed by a client.
///
/// @param isGrowth whether the value is a delta since the previous push
record Figure(Series series, double value, boolean isGrowth) {}

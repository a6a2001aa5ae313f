package io.moldau.broker.link.source;

/// Why the positions of some of the source's groups may be missing.
///
/// @param cause a word by which the operator can accept the gap
public record GroupGap(String cause, String reason) {}

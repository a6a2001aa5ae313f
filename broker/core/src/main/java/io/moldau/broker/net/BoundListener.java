package io.moldau.broker.net;

/// A listener that is accepting connections.
///
/// @param host the configured host; empty if bound to all interfaces
/// @param port the bound port, including one that the operating system chose
public record BoundListener(String name, String host, int port) {}

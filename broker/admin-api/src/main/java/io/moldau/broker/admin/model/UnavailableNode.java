package io.moldau.broker.admin.model;

/// A node that did not contribute to a response.
public record UnavailableNode(int node, String reason) {}

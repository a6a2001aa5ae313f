package io.moldau.broker.admin.model;

/// A request without parameters, or a response without content.
public record Empty() {}

package io.moldau.cli.top;

/// The size of a terminal in characters.
public record Size(int rows, int columns) {}

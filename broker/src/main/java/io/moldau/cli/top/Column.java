package io.moldau.cli.top;

/// A column of a [Sheet].
///
/// @param name the JSON field name
/// @param title the header on the screen
record Column(String name, String title, Unit unit) {}

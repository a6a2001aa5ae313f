package io.moldau.cli.top;

/// A column of a [TopTable].
///
/// @param name the JSON field name
/// @param title the header on the screen
record TopColumn(String name, String title, ColumnUnit unit) {}

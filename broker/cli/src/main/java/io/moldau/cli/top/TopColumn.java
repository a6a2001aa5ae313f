package io.moldau.cli.top;

/// A column of a [TopTable].
///
/// @param name the JSON field name
/// @param title the header on the screen
/// @param isKey whether the column is one of those that identify a row
record TopColumn(String name, String title, ColumnUnit unit, boolean isKey) {}

package io.moldau.cli.common;

import org.jspecify.annotations.NullMarked;

/// The value of `--format` for a command whose result is not a table.
@NullMarked
public enum ReportFormat {
    TEXT,
    JSON
}

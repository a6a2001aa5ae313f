package io.moldau.cli.common;

import io.moldau.broker.text.Json;
import io.moldau.cli.text.Table;
import picocli.CommandLine.Option;

/// A command that prints its result as text or as JSON.
public abstract class FormattedCommand extends MoldauCommand {
    /// The value of `--format`.
    public enum Format {
        TABLE,
        JSON
    }

    @Option(
            names = "--format",
            paramLabel = "table|json",
            defaultValue = "table",
            description = "output format")
    private Format format;

    protected final boolean asJson() {
        return format == Format.JSON;
    }

    /// Prints the table. In text format, an empty table is replaced by `whenEmpty` on standard
    /// error.
    protected final void print(Table table, String whenEmpty) {
        if (asJson()) {
            printJson(table.asObjects());
        } else if (table.isEmpty()) {
            printNotice(whenEmpty);
        } else {
            session().out().print(table.asText(session()::bold));
        }
    }

    protected final void printJson(Object value) {
        session().out().println(Json.of(value));
    }

    /// Prints a status line, unless the format is JSON: scripts use the exit status.
    protected final void printStatus(String message) {
        if (!asJson()) {
            session().out().println(message);
        }
    }
}

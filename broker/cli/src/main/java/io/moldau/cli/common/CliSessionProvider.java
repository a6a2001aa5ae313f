package io.moldau.cli.common;

/// Implemented by the root command, which provides the session to its subcommands.
public interface CliSessionProvider {
    CliSession session();
}

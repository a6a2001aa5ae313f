package io.moldau.cli;

/// Implemented by the root command, which provides the session to its subcommands.
interface InSession {
    Session session();
}

package io.moldau.cli;

/// A command that another module contributes through [java.util.ServiceLoader].
public interface ExtraCommand {
    /// Returns the name of the subcommand.
    String name();

    /// Returns the picocli command object.
    Object command();
}

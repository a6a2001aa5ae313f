package io.moldau.cli.common;

/// A command that only groups subcommands. Without a subcommand it prints its usage.
public abstract class CommandGroup extends MoldauCommand {
    @Override
    protected final int run() {
        spec().commandLine().usage(session().rawOut());
        return ExitStatus.OK;
    }
}

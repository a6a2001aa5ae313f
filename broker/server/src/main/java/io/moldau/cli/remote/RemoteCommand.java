package io.moldau.cli.remote;

import io.moldau.cli.common.CommandGroup;
import picocli.CommandLine.Command;

@Command(
        name = "remote",
        description = {
            "List and download the partitions in the object store of tiered storage.",
            "No cluster needs to run, and the store is not changed."
        },
        subcommands = {ListRemoteCommand.class, DownloadCommand.class})
public final class RemoteCommand extends CommandGroup {}

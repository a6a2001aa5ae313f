package io.moldau.cli.remote;

import io.moldau.cli.common.CommandGroup;
import picocli.CommandLine.Command;

@Command(
        name = "remote",
        description = {
            "Inspect, move and take over the object store of tiered storage and backups.",
            "For list and download, no cluster needs to run, and the store is not changed."
        },
        subcommands = {
            ListRemoteCommand.class,
            DownloadCommand.class,
            StoreStatusCommand.class,
            MoveStoreCommand.class,
            TakeOverCommand.class,
            StraysCommand.class
        })
public final class RemoteCommand extends CommandGroup {}

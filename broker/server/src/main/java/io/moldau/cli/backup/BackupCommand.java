package io.moldau.cli.backup;

import io.moldau.cli.common.CommandGroup;
import picocli.CommandLine.Command;

@Command(
        name = "backup",
        description = {
            "Back up a running cluster to its object store, check backups, and restore single topics.",
            "To restore a whole cluster, use moldau restore."
        },
        subcommands = {
            CreateBackupCommand.class,
            ListBackupsCommand.class,
            DescribeBackupCommand.class,
            VerifyBackupCommand.class,
            DeleteBackupCommand.class,
            RestoreTopicCommand.class,
            CancelCommand.class
        })
public final class BackupCommand extends CommandGroup {}

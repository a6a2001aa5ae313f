package io.moldau.chaos.soak;

import io.moldau.chaos.run.BrokerProcess;
import io.moldau.cli.common.CliException;
import io.moldau.cli.common.ExitStatus;
import org.jspecify.annotations.NullMarked;

/// Explains why a node has exited before it served requests.
@NullMarked
record StartFailure(BrokerProcess node) {
    private static final String MESSAGE_PREFIX = "moldau: ";

    /// Returns true if the cause is an option or a setting, so the node has written no data.
    boolean hasRejectedArguments() {
        int status = node.exitStatus();
        return (status == ExitStatus.USAGE || status == ExitStatus.BAD_SETTING)
                && !node.ranOutOfMemory();
    }

    /// Returns the failure of the command that has started the node.
    CliException toCliException() {
        return hasRejectedArguments()
                ? new CliException(node.exitStatus(), "A node did not start: " + lastMessage())
                : CliException.failure(
                        "A node exited with %s while it was starting; see %s."
                                .formatted(node.describeExit(), node.log()));
    }

    private String lastMessage() {
        var log = node.logTail();
        return log.substring(Math.max(0, log.lastIndexOf(MESSAGE_PREFIX)))
                .replace(MESSAGE_PREFIX, "")
                .strip()
                .replace('\n', ' ');
    }
}

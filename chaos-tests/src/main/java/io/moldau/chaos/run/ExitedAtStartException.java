package io.moldau.chaos.run;

import io.moldau.cli.common.CliException;
import io.moldau.cli.common.ExitStatus;
import org.jspecify.annotations.NullMarked;

/// A broker has exited before it served requests. The message has the end of its log.
@NullMarked
public final class ExitedAtStartException extends IllegalStateException {
    private static final long serialVersionUID = 1;

    private final int status;
    private final boolean hasRejectedArguments;
    private final String summary;

    ExitedAtStartException(BrokerProcess broker) {
        super("broker exited with %s\n%s".formatted(broker.describeExit(), broker.logTail()));
        status = broker.exitStatus();
        hasRejectedArguments =
                (status == ExitStatus.USAGE || status == ExitStatus.BAD_SETTING)
                        && !broker.ranOutOfMemory();
        summary =
                hasRejectedArguments
                        ? "A node did not start: " + reasonIn(broker.logTail())
                        : "A node exited with %s while it was starting; see %s."
                                .formatted(broker.describeExit(), broker.log());
    }

    private static String reasonIn(String log) {
        var prefix = "moldau: ";
        return log.substring(Math.max(0, log.lastIndexOf(prefix)))
                .replace(prefix, "")
                .strip()
                .replace('\n', ' ');
    }

    /// Returns true if the cause is an option or a setting, so the broker has written no data.
    public boolean hasRejectedArguments() {
        return hasRejectedArguments;
    }

    /// Returns the failure of the command that has started the broker.
    public CliException toCliException() {
        return new CliException(hasRejectedArguments ? status : ExitStatus.FAILURE, summary);
    }
}

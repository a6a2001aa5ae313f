package io.moldau.cli.common;

import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/// The base class of all commands. It provides the standard help options and the session.
@Command(mixinStandardHelpOptions = true, versionProvider = MoldauVersion.class)
public abstract class MoldauCommand implements Callable<Integer> {
    @Spec private CommandSpec spec;

    protected final CliSession session() {
        return ((CliSessionProvider) spec.root().userObject()).session();
    }

    protected final CommandSpec spec() {
        return spec;
    }

    /// Prints a line to standard error, which keeps it apart from the result.
    protected final void printNotice(String line) {
        session().err().println(line);
    }

    @Override
    public final Integer call() throws Exception {
        for (var mixin : spec.mixins().values()) {
            if (mixin.userObject() instanceof ClientOptions client) {
                try {
                    return QuorumWatch.during(
                            session(), client, this instanceof QuorumWatch.ShowsLeaders, this::run);
                } catch (Exception failure) {
                    throw client.withPairRefusal(failure);
                }
            }
        }
        return run();
    }

    /// @return the exit status
    protected abstract int run() throws Exception;
}

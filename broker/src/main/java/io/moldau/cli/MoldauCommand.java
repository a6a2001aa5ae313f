package io.moldau.cli;

import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/// The base class of all commands. It provides the standard help options and the session.
@Command(mixinStandardHelpOptions = true, versionProvider = Version.class)
abstract class MoldauCommand implements Callable<Integer> {
    @Spec private CommandSpec spec;

    protected final Session session() {
        return ((InSession) spec.root().userObject()).session();
    }

    protected final CommandSpec spec() {
        return spec;
    }

    @Override
    public final Integer call() throws Exception {
        return run();
    }

    /// @return the exit status
    protected abstract int run() throws Exception;
}

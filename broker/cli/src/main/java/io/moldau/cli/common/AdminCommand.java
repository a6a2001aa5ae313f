package io.moldau.cli.common;

import io.moldau.broker.text.Json;
import io.moldau.cli.text.Table;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.function.BiFunction;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.KafkaFuture;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// A command that sends requests with Kafka's admin client and prints the result.
public abstract class AdminCommand extends MoldauCommand {
    /// The value of `--format`.
    public enum Format {
        TABLE,
        JSON
    }

    @Mixin private ClientOptions client;

    @Option(
            names = "--format",
            paramLabel = "table|json",
            defaultValue = "table",
            description = "output format")
    private Format format;

    @Override
    protected final int run() throws Exception {
        try (Admin admin = client.admin()) {
            run(admin);
        } catch (ExecutionException failure) {
            throw client.withDiagnosis(failure);
        }
        return exitStatus();
    }

    /// Returns the exit status after [#run(Admin)] has returned normally.
    protected int exitStatus() {
        return ExitStatus.OK;
    }

    protected abstract void run(Admin admin) throws Exception;

    /// Returns the connection options, for commands that create a second client.
    protected final ClientOptions client() {
        return client;
    }

    protected final boolean asJson() {
        return format == Format.JSON;
    }

    /// Prints the table. In text format, an empty table is replaced by `whenEmpty` on standard
    /// error.
    protected final void print(Table table, String whenEmpty) {
        if (asJson()) {
            printJson(table.asObjects());
        } else if (table.isEmpty()) {
            session().err().println(whenEmpty);
        } else {
            session().out().print(table.asText(session()::bold));
        }
    }

    protected final void printJson(Object value) {
        session().out().println(Json.of(value));
    }

    /// Prints a status line, unless the format is JSON: scripts use the exit status.
    protected final void printStatus(String message) {
        if (!asJson()) {
            session().out().println(message);
        }
    }

    /// Waits for each deletion and reports it, in the order of `names`.
    ///
    /// @param failureMapper maps a name and its failure to the exception to report
    protected final void awaitDeletions(
            List<String> names,
            Map<String, KafkaFuture<Void>> results,
            BiFunction<String, Exception, Exception> failureMapper)
            throws Exception {
        for (var name : names) {
            try {
                results.get(name).get();
            } catch (ExecutionException failure) {
                throw failureMapper.apply(name, failure);
            }
            printStatus("Deleted " + name + ".");
        }
    }
}

package io.moldau.cli.common;

import io.moldau.broker.setting.SettingUnits;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.function.BiFunction;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.errors.AuthorizationException;
import picocli.CommandLine.Mixin;

/// A command that sends requests with Kafka's admin client and prints the result.
public abstract class AdminCommand extends FormattedCommand {
    /// A request to a leader that has failed meanwhile would delay the exit until its timeout.
    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(1);

    @Mixin private ClientOptions client;

    private boolean isIncomplete;

    @Override
    protected final int run() throws Exception {
        Admin admin = connect();
        try {
            run(admin);
        } catch (ExecutionException failure) {
            throw client.withDiagnosis(failure);
        } finally {
            admin.close(CLOSE_TIMEOUT);
        }
        return isIncomplete ? ExitStatus.FAILURE : exitStatus();
    }

    protected Admin connect() throws InterruptedException {
        return client.admin();
    }

    /// Says what the result lacks. The command continues, and then exits with status 1.
    protected final void printOmission(String message) {
        isIncomplete = true;
        printNotice("moldau: " + message);
    }

    /// Does nothing if no partition is offline.
    ///
    /// @param consequence a sentence that says what the result lacks
    protected final void printOmission(OfflinePartitions offline, String consequence) {
        if (!offline.isEmpty()) {
            printOmission(offline.message() + " " + consequence);
        }
    }

    /// Prints a denial as an omission, and throws any other failure.
    ///
    /// @param resource the start of a sentence, such as `Topic orders`
    protected final void omitIfDenied(String resource, ExecutionException failure)
            throws ExecutionException {
        if (!(CliErrors.unwrap(failure) instanceof AuthorizationException)) {
            throw failure;
        }
        printOmission(
                resource + " is not shown. " + CliErrors.toCliException(failure).getMessage());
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

    /// Returns the settings with plain numbers for values such as `7d`, and prints each conversion.
    protected final Map<String, String> withPlainNumbers(Map<String, String> settings) {
        var plain = SettingUnits.toPlain(settings);
        settings.forEach((name, value) -> {
            if (!value.equals(plain.get(name))) {
                printNotice("%s=%s is %s.".formatted(name, value, plain.get(name)));
            }
        });
        return plain;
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

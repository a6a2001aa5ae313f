package io.moldau.cli.admin;

import static io.moldau.cli.common.OffsetLookups.BY_NAME;

import io.moldau.cli.common.AdminCommand;
import io.moldau.cli.common.CliErrors;
import io.moldau.cli.common.CliException;
import io.moldau.cli.common.CommandGroup;
import io.moldau.cli.text.Table;
import io.moldau.log.explain.UnitFormat;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.TransactionDescription;
import org.apache.kafka.clients.admin.TransactionListing;
import org.apache.kafka.common.errors.TransactionalIdNotFoundException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "transactions",
        description = "List, describe and abort transactions.",
        subcommands = {
            TransactionsCommand.ListTransactions.class,
            TransactionsCommand.DescribeTransactions.class,
            TransactionsCommand.AbortTransactions.class
        })
public final class TransactionsCommand extends CommandGroup {
    private static Map<String, TransactionDescription> describe(Admin admin, List<String> ids)
            throws Exception {
        var found = new TreeMap<String, TransactionDescription>();
        var result = admin.describeTransactions(ids);
        for (var id : ids) {
            try {
                found.put(id, result.description(id).get());
            } catch (ExecutionException failure) {
                throw mapFailure(id, failure);
            }
        }
        return found;
    }

    private static Exception mapFailure(String id, Exception failure) {
        return CliErrors.unwrap(failure) instanceof TransactionalIdNotFoundException
                ? CliException.failure("No producer has the transactional id %s.".formatted(id))
                : failure;
    }

    /// Returns the age of the open transaction, or null if there is none.
    private static Long ageMs(TransactionDescription transaction, long nowMs) {
        return transaction.transactionStartTimeMs().isPresent()
                ? (Long) Math.max(0, nowMs - transaction.transactionStartTimeMs().getAsLong())
                : null;
    }

    @Command(
            name = "list",
            description = "List all transactional producers, the oldest open transaction first.")
    static final class ListTransactions extends AdminCommand {
        @Option(names = "--open", description = "only producers with an open transaction")
        private boolean open;

        @Override
        protected void run(Admin admin) throws Exception {
            var ids =
                    admin.listTransactions().all().get().stream()
                            .map(TransactionListing::transactionalId)
                            .sorted()
                            .toList();
            long nowMs = System.currentTimeMillis();
            var all = new ArrayList<>(describe(admin, ids).entrySet());
            all.removeIf(entry -> open && ageMs(entry.getValue(), nowMs) == null);
            all.sort(
                    Comparator.comparing(
                            entry -> ageMs(entry.getValue(), nowMs),
                            Comparator.nullsLast(Comparator.reverseOrder())));
            var table =
                    new Table(
                            "transactionalId",
                            "state",
                            asJson() ? "openMs" : "open for",
                            "partitions",
                            "producerId",
                            "epoch",
                            "coordinator");
            for (var entry : all) {
                var transaction = entry.getValue();
                var ageMs = ageMs(transaction, nowMs);
                table.row(
                        entry.getKey(),
                        transaction.state().toString(),
                        asJson() || ageMs == null ? ageMs : UnitFormat.duration(ageMs),
                        transaction.topicPartitions().size(),
                        transaction.producerId(),
                        transaction.producerEpoch(),
                        transaction.coordinatorId());
            }
            print(
                    table,
                    open ? "No transaction is open." : "There are no transactional producers.");
        }
    }

    @Command(
            name = "describe",
            description = "Show the partitions of a producer's open transaction.")
    static final class DescribeTransactions extends AdminCommand {
        @Parameters(paramLabel = "ID", arity = "1..*", description = "transactional ids")
        private List<String> ids;

        @Override
        protected void run(Admin admin) throws Exception {
            long nowMs = System.currentTimeMillis();
            var table =
                    new Table(
                            "transactionalId",
                            "state",
                            asJson() ? "openMs" : "open for",
                            asJson() ? "timeoutMs" : "aborted after",
                            "topic",
                            "partition");
            for (var entry : describe(admin, ids).entrySet()) {
                var id = entry.getKey();
                var transaction = entry.getValue();
                var ageMs = ageMs(transaction, nowMs);
                long timeoutMs = transaction.transactionTimeoutMs();
                Object age = asJson() || ageMs == null ? ageMs : UnitFormat.duration(ageMs);
                Object timeout = asJson() ? (Object) timeoutMs : UnitFormat.duration(timeoutMs);
                var state = transaction.state().toString();
                for (var each : transaction.topicPartitions().stream().sorted(BY_NAME).toList()) {
                    table.row(id, state, age, timeout, each.topic(), each.partition());
                }
                if (transaction.topicPartitions().isEmpty()) {
                    table.row(id, state, age, timeout, null, null);
                }
            }
            print(table, "");
        }
    }

    @Command(
            name = "abort",
            description = {
                "Abort a producer's open transaction and fence the producer.",
                "The producer must be initialized again to continue."
            })
    static final class AbortTransactions extends AdminCommand {
        @Parameters(paramLabel = "ID", arity = "1..*", description = "transactional ids")
        private List<String> ids;

        @Override
        protected void run(Admin admin) throws Exception {
            describe(admin, ids); // Fencing sends InitProducerId, which would create a mistyped id.
            var fenced = admin.fenceProducers(ids);
            for (var id : ids) {
                fenced.producerId(id).get();
                printStatus("Fenced %s and aborted its open transaction, if any.".formatted(id));
            }
        }
    }
}

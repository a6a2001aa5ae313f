package io.moldau.cli.completion;

import io.moldau.broker.text.ControlCharacters;
import io.moldau.cli.common.ClientOptions;
import io.moldau.metadata.QuotaKey;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.GroupListing;
import org.apache.kafka.clients.admin.ListTopicsOptions;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.quota.ClientQuotaFilter;
import picocli.CommandLine;
import picocli.CommandLine.MissingParameterException;
import picocli.CommandLine.Model.CommandSpec;

/// Lists the names that fit one word of a command line, from the cluster that the command would
/// connect to. The command is parsed but never run.
///
/// @param commandLine the parser of that command
record NameLookup(CommandLine commandLine, Duration timeout) {
    /// Stands for the word at the cursor. No argument can contain this character.
    private static final String CURSOR = "\0";

    /// Returns no names after any failure: a message would corrupt the line that is being edited.
    ///
    /// @param before the arguments before the word, and `after` those after it
    List<String> find(List<String> before, List<String> after) throws InterruptedException {
        var lookup = new FutureTask<>(() -> lookUp(before, after));
        Thread.ofPlatform().daemon().start(lookup);
        try {
            return lookup.get(timeout.toMillis(), TimeUnit.MILLISECONDS);
        } catch (ExecutionException | TimeoutException _) {
            lookup.cancel(true);
            return List.of();
        }
    }

    private List<String> lookUp(List<String> before, List<String> after) throws Exception {
        var arguments = new ArrayList<>(before);
        arguments.add(CURSOR);
        arguments.addAll(after);
        collectErrors(commandLine);
        var parsed = commandLine.parseArgs(arguments.toArray(String[]::new));
        // The line may be incomplete, but another error could hide the intended cluster.
        for (var level = parsed; level != null; level = level.subcommand()) {
            if (!level.errors().stream().allMatch(MissingParameterException.class::isInstance)) {
                return List.of();
            }
        }
        var command = parsed.asCommandLineList().getLast().getCommandSpec();
        var kind = kindAtCursor(command);
        var client = clientOptions(command).filter(options -> !options.promptsForPassword());
        if (kind.isEmpty() || client.isEmpty()) {
            return List.of();
        }
        var admin = client.get().admin();
        try {
            return names(admin, kind.get()).stream().filter(NameLookup::isSafe).sorted().toList();
        } finally {
            admin.close(Duration.ZERO);
        }
    }

    private static void collectErrors(CommandLine command) {
        command.getCommandSpec().parser().collectErrors(true);
        command.getSubcommands().values().forEach(NameLookup::collectErrors);
    }

    private static Optional<NameKind> kindAtCursor(CommandSpec command) {
        var positionals =
                command.positionalParameters().stream()
                        .flatMap(each -> each.originalStringValues().stream())
                        .toList();
        return command.args().stream()
                .filter(argument -> argument.originalStringValues().contains(CURSOR))
                .findFirst()
                .flatMap(NameKind::of)
                .or(() ->
                        NameKind.afterResourceType(
                                command,
                                positionals.subList(0, Math.max(0, positionals.indexOf(CURSOR)))));
    }

    private static Optional<ClientOptions> clientOptions(CommandSpec command) {
        return command.mixins().values().stream()
                .map(CommandSpec::userObject)
                .filter(ClientOptions.class::isInstance)
                .map(ClientOptions.class::cast)
                .findFirst();
    }

    private static Collection<String> names(Admin admin, NameKind kind) throws Exception {
        return switch (kind) {
            case TOPIC ->
                    admin.listTopics(new ListTopicsOptions().listInternal(true)).names().get();
            case GROUP ->
                    admin.listGroups().valid().get().stream().map(GroupListing::groupId).toList();
            case QUOTA -> Arrays.stream(QuotaKey.values()).map(QuotaKey::toString).toList();
            case QUOTA_USER -> {
                var users = namesWithQuotas(admin, ClientQuotaEntity.USER);
                try {
                    users.addAll(admin.describeUserScramCredentials().users().get());
                } catch (ExecutionException _) {
                    // Listing the SCRAM users needs another permission than listing the quotas.
                }
                yield users;
            }
            case QUOTA_CLIENT_ID -> namesWithQuotas(admin, ClientQuotaEntity.CLIENT_ID);
            case QUOTA_IP -> namesWithQuotas(admin, ClientQuotaEntity.IP);
        };
    }

    private static Set<String> namesWithQuotas(Admin admin, String type) throws Exception {
        return admin
                .describeClientQuotas(ClientQuotaFilter.all())
                .entities()
                .get()
                .keySet()
                .stream()
                .map(entity -> entity.entries().get(type))
                .filter(Objects::nonNull)
                .collect(Collectors.toCollection(HashSet::new));
    }

    /// Any client chooses the name of its group. A name such as `-bhost:9092` would be an option.
    private static boolean isSafe(String name) {
        return !name.isEmpty() && !name.startsWith("-") && !ControlCharacters.occursIn(name);
    }
}

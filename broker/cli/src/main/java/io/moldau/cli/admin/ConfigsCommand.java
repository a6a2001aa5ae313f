package io.moldau.cli.admin;

import io.moldau.cli.common.AlterConfigOps;
import io.moldau.cli.common.CliErrors;
import io.moldau.cli.common.CliException;
import io.moldau.cli.common.CommandGroup;
import io.moldau.cli.common.Lookups;
import io.moldau.cli.common.OfflineNodes;
import io.moldau.cli.endpoint.DiagnosticsCommand;
import io.moldau.cli.text.Table;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.common.config.ConfigResource;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "configs",
        description = "Describe, set and delete the settings of topics, brokers and groups.",
        subcommands = {
            ConfigsCommand.Describe.class,
            ConfigsCommand.SetConfigs.class,
            ConfigsCommand.DeleteConfigs.class
        })
public final class ConfigsCommand extends CommandGroup {
    /// A command that operates on the settings of one resource.
    abstract static class ResourceCommand extends DiagnosticsCommand {
        @Parameters(
                index = "0",
                paramLabel = "KIND",
                description = "topic, broker, group, or brokers for the cluster-wide default")
        private String kind;

        /// Returns the resource name, which is the second positional argument, or null if there is
        /// none.
        abstract @Nullable String name();

        final ConfigResource resource() {
            return switch (kind) {
                case "topic", "topics" ->
                        new ConfigResource(ConfigResource.Type.TOPIC, requiredName());
                case "broker" -> new ConfigResource(ConfigResource.Type.BROKER, requiredName());
                case "brokers" -> new ConfigResource(ConfigResource.Type.BROKER, "");
                case "group", "groups" ->
                        new ConfigResource(ConfigResource.Type.GROUP, requiredName());
                default ->
                        throw CliException.usage(
                                "Unknown resource type %s; use topic NAME, broker ID, brokers or group NAME."
                                        .formatted(kind));
            };
        }

        private String requiredName() {
            if (name() == null) {
                throw CliException.usage("Specify the %s.".formatted(kind));
            }
            return name();
        }

        final boolean isAllBrokers() {
            return kind.equals("brokers");
        }
    }

    /// A command that changes settings.
    abstract static class ChangeCommand extends ResourceCommand {
        @Option(
                names = {"-y", "--yes"},
                description = SettingsLoss.YES_HELP)
        private boolean yes;

        final void alter(Admin admin, Map<String, String> set, List<String> reset)
                throws Exception {
            OfflineNodes.requireOnline(admin, resource());
            try {
                new SettingsLoss(admin, diagnostics(admin))
                        .confirm(session(), yes, resource(), set, reset);
                admin.incrementalAlterConfigs(Map.of(resource(), AlterConfigOps.of(set, reset)))
                        .all()
                        .get();
            } catch (ExecutionException failure) {
                throw CliErrors.forTopic(name(), failure);
            }
            printStatus("Changed.");
        }
    }

    @Command(name = "describe", description = "Show settings with their values and sources.")
    static final class Describe extends ResourceCommand {
        @Parameters(
                index = "1",
                arity = "0..1",
                paramLabel = "NAME",
                description = "topic name, broker id or group id")
        private String name;

        @Option(
                names = {"-a", "--all"},
                description = "include settings that have their default value")
        private boolean all;

        @Override
        String name() {
            return name;
        }

        @Override
        protected void run(Admin admin) throws Exception {
            var resource = resource();
            OfflineNodes.requireOnline(admin, resource);
            Collection<ConfigEntry> entries;
            try {
                entries = Lookups.config(admin, resource.type(), resource.name()).get().entries();
            } catch (ExecutionException failure) {
                throw CliErrors.forTopic(name(), failure);
            }
            var table = new Table("name", "value", "source", "readOnly");
            entries.stream()
                    .filter(entry -> all || !entry.isDefault())
                    .sorted(Comparator.comparing(ConfigEntry::name))
                    .forEach(entry ->
                            table.row(
                                    entry.name(),
                                    entry.isSensitive() ? "(hidden)" : entry.value(),
                                    source(entry.source()),
                                    entry.isReadOnly()));
            print(table, "All settings have their default values; use --all to show them.");
        }

        private static String source(ConfigEntry.ConfigSource source) {
            return switch (source) {
                case DYNAMIC_TOPIC_CONFIG -> "topic";
                case DYNAMIC_BROKER_CONFIG -> "broker";
                case DYNAMIC_DEFAULT_BROKER_CONFIG -> "brokers";
                case STATIC_BROKER_CONFIG -> "start";
                case DEFAULT_CONFIG -> "default";
                case DYNAMIC_GROUP_CONFIG -> "group";
                case DYNAMIC_BROKER_LOGGER_CONFIG -> "logger";
                case DYNAMIC_CLIENT_METRICS_CONFIG -> "client-metrics";
                case UNKNOWN -> "unknown";
            };
        }
    }

    @Command(
            name = "set",
            description = {
                "Change settings dynamically, without a restart.",
                "moldau configs set topic orders retention.ms=7d retention.bytes=10GiB",
                "moldau configs set brokers log.retention.ms=86400000"
            })
    static final class SetConfigs extends ChangeCommand {
        @Parameters(
                index = "1..*",
                arity = "1..*",
                paramLabel = "[NAME] KEY=VALUE…",
                description = "topic name, broker id or group id, and the settings to set")
        private List<String> arguments;

        @Override
        @Nullable String name() {
            return arguments.getFirst().contains("=") ? null : arguments.getFirst();
        }

        @Override
        protected void run(Admin admin) throws Exception {
            var settings = new LinkedHashMap<String, String>();
            for (var entry : arguments.subList(isAllBrokers() ? 0 : 1, arguments.size())) {
                int equals = entry.indexOf('=');
                if (equals < 1) {
                    throw CliException.usage("%s is not of the form KEY=VALUE.".formatted(entry));
                }
                settings.put(entry.substring(0, equals), entry.substring(equals + 1));
            }
            if (settings.isEmpty()) {
                throw CliException.usage(
                        "Specify at least one setting, such as retention.ms=60000.");
            }
            var resource = resource();
            alter(admin, withPlainNumbers(settings), List.of());
            if (resource.type() == ConfigResource.Type.BROKER) {
                UnknownBrokerSettings.warnings(admin, resource.name(), settings.keySet())
                        .forEach(warning -> printNotice("moldau: " + warning));
            }
        }
    }

    @Command(
            name = "delete",
            description = "Delete dynamic settings, so that the inherited or default values apply.")
    static final class DeleteConfigs extends ChangeCommand {
        @Parameters(
                index = "1..*",
                arity = "1..*",
                paramLabel = "[NAME] KEY…",
                description = "topic name, broker id or group id, and the settings to delete")
        private List<String> arguments;

        @Override
        @Nullable String name() {
            return isAllBrokers() ? null : arguments.getFirst();
        }

        @Override
        protected void run(Admin admin) throws Exception {
            var names = arguments.subList(isAllBrokers() ? 0 : 1, arguments.size());
            if (names.isEmpty()) {
                throw CliException.usage(
                        "Specify at least one setting to delete, such as retention.ms.");
            }
            alter(admin, Map.of(), names);
        }
    }
}

package io.moldau.cli;

import io.moldau.broker.logging.Logging;
import io.moldau.cli.admin.AclsCommand;
import io.moldau.cli.admin.ClientsCommand;
import io.moldau.cli.admin.ClusterCommand;
import io.moldau.cli.admin.ConfigsCommand;
import io.moldau.cli.admin.GenerateCommand;
import io.moldau.cli.admin.GroupsCommand;
import io.moldau.cli.admin.NodesCommand;
import io.moldau.cli.admin.TopicsCommand;
import io.moldau.cli.admin.TransactionsCommand;
import io.moldau.cli.admin.UsersCommand;
import io.moldau.cli.apply.ApplyCommand;
import io.moldau.cli.backup.BackupCommand;
import io.moldau.cli.backup.RestoreCommand;
import io.moldau.cli.balance.BalanceCommand;
import io.moldau.cli.balance.PartitionsCommand;
import io.moldau.cli.common.CliErrors;
import io.moldau.cli.common.CliException;
import io.moldau.cli.common.CliSession;
import io.moldau.cli.common.CliSessionProvider;
import io.moldau.cli.common.ExitStatus;
import io.moldau.cli.common.MoldauVersion;
import io.moldau.cli.common.NoMBeans;
import io.moldau.cli.common.OptionVariables;
import io.moldau.cli.compat.KafkaTool;
import io.moldau.cli.compat.KafkaToolArgs;
import io.moldau.cli.compat.LegacyFlags;
import io.moldau.cli.completion.CompletionCommand;
import io.moldau.cli.dev.DevCommand;
import io.moldau.cli.dev.TestHostMain;
import io.moldau.cli.dev.cluster.TestNodeMain;
import io.moldau.cli.link.LinkCommand;
import io.moldau.cli.node.ConfigCheckCommand;
import io.moldau.cli.node.KafkaImportCommand;
import io.moldau.cli.node.RecoverCommand;
import io.moldau.cli.node.ServiceStatus;
import io.moldau.cli.node.StartCommand;
import io.moldau.cli.node.StraysCommand;
import io.moldau.cli.profile.ProfileDefaults;
import io.moldau.cli.profile.ProfilesCommand;
import io.moldau.cli.quota.QuotasCommand;
import io.moldau.cli.records.ConsumeCommand;
import io.moldau.cli.records.ProduceCommand;
import io.moldau.cli.remote.RemoteCommand;
import io.moldau.cli.schemas.SchemasCommand;
import io.moldau.cli.top.TopCommand;
import io.moldau.env.Environment;
import io.moldau.env.HttpClientProperties;
import io.moldau.env.NativeLibraryDirectory;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.ServiceLoader;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.ParameterException;

/// The `moldau` command: selects a subcommand, runs it, and reports any failure in one line.
@Command(
        name = "moldau",
        description =
                "A Kafka-compatible broker with a built-in metadata quorum, and its command-line"
                        + " tools.",
        mixinStandardHelpOptions = true,
        versionProvider = MoldauVersion.class,
        synopsisSubcommandLabel = "COMMAND",
        footer = {
            "",
            "Use moldau help COMMAND for details. MOLDAU_BOOTSTRAP=HOST:PORT sets the bootstrap"
                    + " server.",
            "Exit status: 0 success, 1 failure, 2 usage error, 3 invalid setting, 4 address in use, 5 data directory in use, not writable or rejected, 6 data of another cluster or node, 7 no Java 25, 8 invariant violation, 9 and 10 cluster not healthy, 11 not everything checked, 12 not safe to stop a node, 13 not ready for production."
        })
public final class Main implements Callable<Integer>, CliSessionProvider {
    private static final Optional<String> NO_ADVICE = Optional.empty();
    private static final ProfileDefaults PROFILES = new ProfileDefaults(System.getenv());

    /// The commands that are only clients of a cluster.
    static final List<String> CLIENT_COMMANDS =
            List.of(
                    "topics",
                    "groups",
                    "produce",
                    "consume",
                    "schemas",
                    "configs",
                    "cluster",
                    "nodes",
                    "balance",
                    "partitions",
                    "transactions",
                    "clients",
                    "users",
                    "acls",
                    "quotas",
                    "apply",
                    "link");

    private static final List<String> COMMANDS =
            List.of(
                    "start",
                    "check",
                    "dev",
                    "topics",
                    "groups",
                    "produce",
                    "consume",
                    "schemas",
                    "configs",
                    "cluster",
                    "nodes",
                    "balance",
                    "partitions",
                    "transactions",
                    "clients",
                    "top",
                    "users",
                    "acls",
                    "quotas",
                    "apply",
                    "link",
                    "strays",
                    "remote",
                    "backup",
                    "restore",
                    "import",
                    "recover",
                    "generate",
                    "profiles",
                    "completion",
                    "licenses");

    private final CliSession session;

    private Main(CliSession session) {
        this.session = session;
    }

    public static void main(String[] args) {
        Locale.setDefault(Locale.ROOT); // Libraries format numbers with the default locale.
        HttpClientProperties.install();
        // The processes of test clusters have no options, and the parser would slow their start.
        if (args.length == 2 && args[0].equals(TestHostMain.ARGUMENT)) {
            TestHostMain.run(Path.of(args[1]));
        } else if (args.length == 1 && args[0].equals(TestNodeMain.ARGUMENT)) {
            TestNodeMain.run();
        }
        var session = CliSession.ofProcess();
        if (args.length > 0 && (args[0].equals("start") || args[0].equals("restore"))) {
            Logging.startWriter();
            Logging.limitRepetitions();
        } else if (args.length > 0 && !Environment.ofProcess().has("MOLDAU_LOG_LEVEL")) {
            // Commands report their own errors; the logs of Kafka's clients would repeat them.
            Logging.setLevels("off,org.apache.kafka=off");
        }
        // Plug-ins may use JMX.
        if (args.length > 0
                && CLIENT_COMMANDS.contains(args[0])
                && !Environment.ofProcess().has("CLASSPATH")) {
            NoMBeans.install();
        }
        NativeLibraryDirectory.select(libraryDirectories(Environment.ofProcess()));
        int status = runReportingErrors(session, args);
        session.out().flush();
        session.err().flush();
        // Client threads can take seconds to stop, so do not wait for them.
        Runtime.getRuntime().halt(ServiceStatus.exitStatus(status));
    }

    /// Returns the user's cache and the package's data directory. A node adds its own directory.
    private static List<Path> libraryDirectories(Environment environment) {
        return Stream.of(
                        Optional.of(environment.cacheHome().resolve("moldau-libraries"))
                                .filter(Path::isAbsolute), // Without an account, the home is "?".
                        environment
                                .path("HOME")
                                .map(home -> home.resolve(".cache", "moldau-libraries")),
                        environment
                                .path("MOLDAU_PACKAGE_DATA")
                                .map(data ->
                                        data.resolve(NativeLibraryDirectory.IN_DATA_DIRECTORY)))
                .flatMap(Optional::stream)
                .toList();
    }

    /// An `Error` must not end the main thread. The JVM would keep running with a node's other
    /// threads, or run the shutdown hook, which takes the exit for a requested stop with status 0.
    private static int runReportingErrors(CliSession session, String[] args) {
        try {
            return run(session, args);
        } catch (Error error) {
            error.printStackTrace(session.err());
            session.err()
                    .println(
                            "moldau: Stopped after an unexpected error: %s. Unless the stack trace shows a plug-in, please report this bug."
                                    .formatted(error));
            return ExitStatus.FAILURE;
        }
    }

    private static boolean isCommand(String[] args) {
        return args.length > 0 && COMMANDS.contains(args[0]);
    }

    /// Commands are created on demand, because parsing the options of all of them slows startup.
    private static Object command(String name) {
        return switch (name) {
            case "start" -> new StartCommand();
            case "dev" -> new DevCommand();
            case "topics" -> new TopicsCommand();
            case "groups" -> new GroupsCommand();
            case "produce" -> new ProduceCommand();
            case "consume" -> new ConsumeCommand();
            case "configs" -> new ConfigsCommand();
            case "cluster" -> new ClusterCommand();
            case "nodes" -> new NodesCommand();
            case "schemas" -> new SchemasCommand();
            case "balance" -> new BalanceCommand();
            case "partitions" -> new PartitionsCommand();
            case "transactions" -> new TransactionsCommand();
            case "clients" -> new ClientsCommand();
            case "top" -> new TopCommand();
            case "users" -> new UsersCommand();
            case "acls" -> new AclsCommand();
            case "quotas" -> new QuotasCommand();
            case "apply" -> new ApplyCommand();
            case "check" -> new ConfigCheckCommand();
            case "import" -> new KafkaImportCommand();
            case "recover" -> new RecoverCommand();
            case "link" -> new LinkCommand();
            case "remote" -> new RemoteCommand();
            case "backup" -> new BackupCommand();
            case "restore" -> new RestoreCommand();
            case "strays" -> new StraysCommand();
            case "generate" -> new GenerateCommand();
            case "profiles" -> new ProfilesCommand();
            case "completion" ->
                    new CompletionCommand(
                            (session, args) -> parser(session, args.toArray(String[]::new)));
            case "licenses" -> new LicensesCommand();
            default -> throw new IllegalArgumentException("unknown command " + name);
        };
    }

    /// Runs one command line in this process.
    ///
    /// @return the exit status, see docs/reference/commands.md
    public static int run(CliSession session, String... args) {
        int status =
                new KafkaToolArgs(List.of(args)).isKafkaTool()
                        ? runKafkaTool(session, args)
                        : execute(session, args);
        return status == ExitStatus.OK && session.hasIncompleteOutput()
                ? reportFailure(session, CliSession.incompleteOutput())
                : status;
    }

    /// Returns the command line with all subcommands, including those of other modules.
    public static CommandLine withAllCommands(CliSession session) {
        var commandLine = new CommandLine(new Main(session));
        COMMANDS.forEach(name -> commandLine.addSubcommand(name, command(name)));
        for (var extra : ServiceLoader.load(ExtraCommand.class)) {
            commandLine.addSubcommand(extra.name(), extra.command());
        }
        commandLine.addSubcommand(new HelpCommand());
        CommandList.install(commandLine);
        return commandLine;
    }

    private static CommandLine parser(CliSession session, String... args) {
        var commandLine =
                isCommand(args)
                        ? new CommandLine(new Main(session))
                                .addSubcommand(args[0], command(args[0]))
                        : withAllCommands(session);
        // Otherwise a time or a name that starts with @ would be replaced by a file of that name.
        commandLine.setExpandAtFiles(false);
        commandLine.setCaseInsensitiveEnumValuesAllowed(true);
        commandLine.setResourceBundle(new OptionVariables(Environment.ofProcess()));
        return commandLine.setDefaultValueProvider(PROFILES);
    }

    private static int execute(CliSession session, String... args) {
        var commandLine = parser(session, args);
        commandLine.setOut(new PrintWriter(session.rawOut(), true, StandardCharsets.UTF_8));
        commandLine.setExecutionStrategy(parsed -> {
            // Only help, which picocli styles itself, is printed unfiltered.
            var command = parsed.asCommandLineList().getLast();
            if (command.getSubcommands().isEmpty() && !command.isUsageHelpRequested()) {
                command.setOut(new PrintWriter(session.out(), true, StandardCharsets.UTF_8));
                PROFILES.notice(command.getCommandSpec()).ifPresent(session.err()::println);
            }
            return new CommandLine.RunLast().execute(parsed);
        });
        commandLine.setErr(new PrintWriter(session.err(), true, StandardCharsets.UTF_8));
        commandLine.setExecutionExceptionHandler(
                (failure, _, _) -> reportFailure(session, failure));
        commandLine.setParameterExceptionHandler(
                (usageError, arguments) -> reportFailure(session, usageError, arguments));
        return commandLine.execute(args);
    }

    /// `moldau kafka-topics --list` prints what Kafka's tool of that name prints.
    private static int runKafkaTool(CliSession session, String... args) {
        var toolArgs = new KafkaToolArgs(List.of(args));
        var advice =
                toolArgs.has("--zookeeper") ? LegacyFlags.suggestion(List.of(args)) : NO_ADVICE;
        try {
            if (advice.isPresent()) {
                throw CliException.usage(advice.get());
            }
            if (toolArgs.has("--version")) {
                return execute(session, "--version");
            }
            return KafkaTool.run(session, toolArgs);
        } catch (Exception failure) {
            return reportFailure(session, failure);
        }
    }

    @Override
    public Integer call() {
        withAllCommands(session).usage(session.rawOut());
        return ExitStatus.OK;
    }

    @Override
    public CliSession session() {
        return session;
    }

    private static int reportFailure(CliSession session, Exception failure) {
        var error = CliErrors.toCliException(failure);
        session.out().flush();
        session.err().println("moldau: " + error.getMessage());
        return error.exitStatus();
    }

    private static int reportFailure(
            CliSession session, ParameterException usageError, String[] args) {
        session.err()
                .println(
                        "moldau: "
                                + LegacyFlags.suggestion(List.of(args))
                                        .orElseGet(() -> usageMessage(usageError)));
        return ExitStatus.USAGE;
    }

    private static String usageMessage(ParameterException usageError) {
        var sentences = new ArrayList<String>();
        // Picocli repeats the word in its message about an option that takes KEY=VALUE.
        var message = usageError.getMessage().replace("for option option", "for option");
        sentences.add(message.replace('\n', ' ').strip());
        var suggestions =
                usageError instanceof CommandLine.UnmatchedArgumentException unmatched
                        ? unmatched.getSuggestions()
                        : List.<String>of();
        if (!suggestions.isEmpty()) {
            sentences.add("Did you mean " + String.join(" or ", suggestions) + "?");
        }
        sentences.add(
                "Try: " + usageError.getCommandLine().getCommandSpec().qualifiedName() + " --help");
        return String.join(" ", sentences.stream().map(Main::withPeriod).toList());
    }

    private static String withPeriod(String sentence) {
        return sentence.matches(".*[.?!]") || sentence.startsWith("Try:")
                ? sentence
                : sentence + ".";
    }
}

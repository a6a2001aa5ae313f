package io.moldau.cli;

import io.moldau.broker.logging.Logging;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.ServiceLoader;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.ParameterException;

/// The `moldau` command: selects a subcommand, runs it, and reports any failure in one line.
@Command(
        name = "moldau",
        description = "A Kafka-compatible broker with a built-in metadata quorum, and its command-line tools.",
        mixinStandardHelpOptions = true,
        versionProvider = Version.class,
        synopsisSubcommandLabel = "COMMAND",
        footer = {
            "",
            "Use moldau COMMAND --help for details. MOLDAU_BOOTSTRAP=HOST:PORT sets the bootstrap server.",
            "Exit status: 0 success, 1 failure, 2 usage error, 3 invalid setting, 4 address in use,",
            "5 data directory in use, not writable or rejected, 6 data of another cluster or node,",
            "7 no Java 25, 8 invariant violation."
        })
public final class Main implements Callable<Integer>, InSession {
    private static final Optional<String> NO_ADVICE = Optional.empty();
    private static final List<String> COMMANDS =
            List.of(
                    "start",
                    "check",
                    "dev",
                    "topics",
                    "groups",
                    "produce",
                    "consume",
                    "configs",
                    "cluster",
                    "nodes",
                    "transactions",
                    "clients",
                    "top",
                    "users",
                    "acls",
                    "strays",
                    "generate");

    private final Session session;

    private Main(Session session) {
        this.session = session;
    }

    public static void main(String[] args) {
        Locale.setDefault(Locale.ROOT); // Libraries format numbers with the default locale.
        var session = Session.ofProcess();
        if (args.length > 0
                && !args[0].equals("start")
                && System.getenv("MOLDAU_LOG_LEVEL") == null) {
            // Commands report their own errors; the logs of Kafka's clients would repeat them.
            Logging.setLevels("off,org.apache.kafka=off");
        }
        int status = run(session, args);
        session.out().flush();
        session.err().flush();
        // Client threads can take seconds to stop, so do not wait for them.
        Runtime.getRuntime().halt(status);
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
            case "transactions" -> new TransactionsCommand();
            case "clients" -> new ClientsCommand();
            case "top" -> new TopCommand();
            case "users" -> new UsersCommand();
            case "acls" -> new AclsCommand();
            case "check" -> new ConfigCheckCommand();
            case "strays" -> new StraysCommand();
            case "generate" -> new GenerateCommand();
            default -> throw new IllegalArgumentException("unknown command " + name);
        };
    }

    /// Runs one command line in this process.
    ///
    /// @return the exit status, see README.md
    public static int run(Session session, String... given) {
        if (new KafkaLine(List.of(given)).isOfKafkasTool()) {
            return runAsKafkasTool(session, given);
        }
        return execute(session, given);
    }

    private static int execute(Session session, String... args) {
        var line = new CommandLine(new Main(session));
        for (var name : isCommand(args) ? List.of(args[0]) : COMMANDS) {
            line.addSubcommand(name, command(name));
        }
        if (!isCommand(args)) {
            for (var extra : ServiceLoader.load(ExtraCommand.class)) {
                line.addSubcommand(extra.name(), extra.command());
            }
        }
        line.setCaseInsensitiveEnumValuesAllowed(true);
        line.setOut(new PrintWriter(session.rawOut(), true, StandardCharsets.UTF_8));
        line.setExecutionStrategy(parsed -> {
            // Only help, which picocli styles itself, is printed unfiltered.
            var command = parsed.asCommandLineList().getLast();
            if (command.getSubcommands().isEmpty() && !command.isUsageHelpRequested()) {
                command.setOut(new PrintWriter(session.out(), true, StandardCharsets.UTF_8));
            }
            return new CommandLine.RunLast().execute(parsed);
        });
        line.setErr(new PrintWriter(session.err(), true, StandardCharsets.UTF_8));
        line.setExecutionExceptionHandler((failure, _, _) -> explain(session, failure));
        line.setParameterExceptionHandler((misuse, given) -> explain(session, misuse, given));
        return line.execute(args);
    }

    /// `moldau kafka-topics --list` prints what Kafka's tool of that name prints.
    private static int runAsKafkasTool(Session session, String... args) {
        var line = new KafkaLine(List.of(args));
        var advice = line.has("--zookeeper") ? OlderFlags.advice(List.of(args)) : NO_ADVICE;
        try {
            if (advice.isPresent()) {
                throw CliException.usage(advice.get());
            }
            if (!line.hasAction() || line.has("--help")) {
                return execute(session, line.command(), "--help");
            }
            return KafkaTool.run(session, line);
        } catch (Exception failure) {
            return explain(session, failure);
        }
    }

    @Override
    public Integer call() {
        CommandLine.usage(this, session.rawOut());
        return ExitStatus.OK;
    }

    @Override
    public Session session() {
        return session;
    }

    private static int explain(Session session, Exception failure) {
        var said = Failures.explained(failure);
        session.out().flush();
        session.err().println("moldau: " + said.getMessage());
        return said.exitStatus();
    }

    private static int explain(Session session, ParameterException misuse, String[] args) {
        session.err()
                .println(
                        "moldau: "
                                + OlderFlags.advice(List.of(args))
                                        .orElseGet(() -> misunderstood(misuse)));
        return ExitStatus.USAGE;
    }

    private static String misunderstood(ParameterException misuse) {
        var sentence = new ArrayList<String>();
        sentence.add(misuse.getMessage().replace('\n', ' ').strip());
        var suggestions =
                misuse instanceof CommandLine.UnmatchedArgumentException unmatched
                        ? unmatched.getSuggestions()
                        : List.<String>of();
        if (!suggestions.isEmpty()) {
            sentence.add("Did you mean " + String.join(" or ", suggestions) + "?");
        }
        sentence.add(
                "Try: " + misuse.getCommandLine().getCommandSpec().qualifiedName() + " --help");
        return String.join(" ", sentence.stream().map(Main::ended).toList());
    }

    private static String ended(String sentence) {
        return sentence.matches(".*[.?!]") || sentence.startsWith("Try:")
                ? sentence
                : sentence + ".";
    }
}

package io.moldau.broker.config;

import io.moldau.broker.config.GivenSettings.Given;
import io.moldau.broker.config.SettingEffect.Status;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.apache.kafka.common.config.ConfigException;

/// The static config of a node: its sources merged, resolved and classified.
///
/// @param settings those that have an effect, and those that neither Moldau nor Kafka defines
/// @param originals all configured settings, with or without an effect
/// @param lines the effect of each setting and environment variable, sorted by name
/// @param initialUsers the SCRAM users that a new cluster starts with
record StartSettings(
        Map<String, String> settings,
        Map<String, String> originals,
        List<SettingLine> lines,
        List<InitialUser> initialUsers,
        DynamicSecrets dynamicSecrets) {

    static final String OVERRIDE = "--override";
    static final String FILE = "the settings file";

    private static final Pattern DURATION = Pattern.compile("(\\d{1,9})\\s*(ms|s|m|h|d)");
    private static final Map<String, Long> UNIT_MS =
            Map.of("ms", 1L, "s", 1_000L, "m", 60_000L, "h", 3_600_000L, "d", 86_400_000L);

    /// @throws InvalidSettingException if a setting is refused or has an invalid value
    static StartSettings read(Sources sources) {
        StartSettings start = inspect(sources);
        List<String> refused =
                start.lines.stream()
                        .filter(line -> line.effect().status() == Status.REFUSED)
                        .map(SettingLine::name)
                        .toList();
        if (!refused.isEmpty()) {
            throw new InvalidSettingException(
                    "%s To start without %s, set %s=%s."
                            .formatted(
                                    String.join(" ", start.messages(Status.REFUSED)),
                                    refused.size() == 1 ? "it" : "them",
                                    GivenSettings.IGNORED,
                                    String.join(",", refused)));
        }
        start.lines.forEach(start::validate);
        return start;
    }

    /// Merges and classifies the settings without validating their values.
    ///
    /// @throws InvalidSettingException if a file or a config provider that they need fails
    static StartSettings inspect(Sources sources) {
        var given = merge(sources, ignoredIn(sources));
        List<InitialUser> users = applyImageVariables(sources.environment(), given);
        Map<String, String> written = given.texts();
        var providers = new ConfigProviders(written, sources.environment());
        providers
                .resolve(written)
                .forEach((name, text) ->
                        given.put(name, text, given.find(name).orElseThrow().source()));
        agreeOnNodeId(given);
        readDurations(given);
        bindWhatTheEnvironmentAdvertises(given);

        Map<String, String> originals = given.texts();
        Map<String, String> settings = new HashMap<>(originals);
        settings.keySet().removeIf(KafkaKeys::contains);
        return new StartSettings(
                Map.copyOf(settings),
                Map.copyOf(originals),
                lines(given, written, providers),
                users,
                new DynamicSecrets(providers));
    }

    private static GivenSettings merge(Sources sources, Set<String> ignored) {
        var given = new GivenSettings(ignored);
        sources.file().forEach((name, text) -> given.put(name.strip(), text, FILE));
        Environment.read(sources.environment(), given);
        sources.overrides().forEach((name, text) -> given.put(name.strip(), text, OVERRIDE));
        Environment.restoreListenerNames(given);
        return given;
    }

    private static Set<String> ignoredIn(Sources sources) {
        Map<String, String> environment = new HashMap<>(sources.environment());
        environment.keySet().removeIf(variable -> !variable.endsWith("_IGNORED_SETTINGS"));
        var only = new Sources(sources.file(), environment, sources.overrides());
        return Set.copyOf(
                DeclaredListeners.items(merge(only, Set.of()).text(GivenSettings.IGNORED)));
    }

    private static List<InitialUser> applyImageVariables(
            Map<String, String> environment, GivenSettings given) {
        var variables = new ImageVariables(environment, given);
        variables
                .get("KAFKA_KRAFT_CLUSTER_ID")
                .ifPresent(id -> given.put("moldau.cluster.id", id, "KAFKA_KRAFT_CLUSTER_ID_FILE"));
        String mechanisms = "KAFKA_CFG_SASL_ENABLED_MECHANISMS";
        variables
                .get(mechanisms)
                .ifPresent(list -> given.put("sasl.enabled.mechanisms", list, mechanisms));
        if (given.text("controller.quorum.voters").isEmpty()
                && given.text("controller.quorum.bootstrap.servers").isEmpty()) {
            // Each entry is ID@HOST:PORT:DIRECTORY_ID.
            String initial = "KAFKA_INITIAL_CONTROLLERS";
            variables
                    .get(initial)
                    .map(list -> list.replaceAll(":[\\w-]{22}(?=\\s*(,|$))", ""))
                    .ifPresent(voters -> given.put("controller.quorum.voters", voters, initial));
        }
        SecretsDirectory.apply(variables, given);
        BitnamiTls.apply(variables, given);
        List<InitialUser> users = BitnamiSasl.apply(variables, given);
        variables.report();
        return users;
    }

    /// `broker.id` is the older name of `node.id`. Sets both to the same value.
    private static void agreeOnNodeId(GivenSettings given) {
        Optional<Given> node = given.find("node.id");
        Optional<Given> broker = given.find("broker.id");
        if (node.isPresent()
                && broker.isPresent()
                && !node.get().text().equals(broker.get().text())) {
            throw new InvalidSettingException(
                    "node.id=%s and broker.id=%s are the same setting and must be equal; remove one of them."
                            .formatted(node.get().text(), broker.get().text()));
        }
        node.or(() -> broker)
                .ifPresent(id -> {
                    given.putIfAbsent("node.id", id.text(), id.source());
                    given.putIfAbsent("broker.id", id.text(), id.source());
                });
    }

    /// Converts a duration such as `quorum.voter.replace.after=10m` to the setting in milliseconds.
    private static void readDurations(GivenSettings given) {
        String name = ClusterKeys.REPLACE_AFTER_WITH_UNIT;
        given.remove(name)
                .ifPresent(withUnit ->
                        given.put(
                                ClusterKeys.REPLACE_AFTER,
                                Long.toString(durationMs(name, withUnit.text())),
                                withUnit.source()));
    }

    /// Converts a duration such as `10m` to milliseconds.
    ///
    /// @throws InvalidSettingException if the number or the unit is missing
    private static long durationMs(String name, String text) {
        var parts = DURATION.matcher(text.strip());
        if (!parts.matches()) {
            throw new InvalidSettingException(
                    "%s cannot be %s; write a number and a unit (ms, s, m, h, d), such as 10m."
                            .formatted(name, text));
        }
        return Long.parseLong(parts.group(1)) * UNIT_MS.get(parts.group(2));
    }

    /// If the environment sets `advertised.listeners` and `listeners` is not set, binds the
    /// advertised ports on all interfaces, as the container images do.
    private static void bindWhatTheEnvironmentAdvertises(GivenSettings given) {
        Optional<Given> advertised =
                given.find("advertised.listeners").filter(entry -> isVariable(entry.source()));
        if (advertised.isEmpty() || given.find("listeners").isPresent()) {
            return;
        }
        Map<Integer, Listeners.Entry> byPort = new TreeMap<>();
        List<String> bound = new ArrayList<>();
        for (String text : advertised.get().text().split(",", -1)) {
            Listeners.Entry entry = Listeners.parse("advertised.listeners", text);
            Listeners.Entry other = byPort.putIfAbsent(entry.port(), entry);
            if (other != null) {
                throw new InvalidSettingException(
                        "advertised.listeners assigns port %s to both %s and %s; set listeners to give each of them a bind address."
                                .formatted(entry.port(), other.name(), entry.name()));
            }
            bound.add(entry.name() + "://:" + entry.port());
        }
        given.put("listeners", String.join(",", bound), advertised.get().source());
    }

    private static boolean isVariable(String source) {
        return !source.equals(FILE) && !source.equals(OVERRIDE);
    }

    /// Classifies every setting.
    ///
    /// @param written the values before placeholders were resolved, which are safe to show
    private static List<SettingLine> lines(
            GivenSettings given, Map<String, String> written, ConfigProviders providers) {
        var classifier = new SettingClassifier(given.texts());
        List<SettingLine> lines = new ArrayList<>(given.reported());
        given.texts()
                .forEach((name, text) -> {
                    var definition = SettingClassifier.definition(name);
                    String asWritten = written.getOrDefault(name, text);
                    var effect = classifier.classify(name);
                    if (effect.status() == Status.HONORED) {
                        effect =
                                providers
                                        .undeclaredIn(asWritten)
                                        .map(provider -> literal(provider, given))
                                        .orElse(effect);
                    }
                    boolean isShown =
                            definition
                                    .map(setting -> !setting.sensitive())
                                    .orElse(name.endsWith(".class"));
                    lines.add(
                            new SettingLine(
                                    name,
                                    Optional.of(asWritten).filter(_ -> isShown),
                                    given.find(name).orElseThrow().source(),
                                    effect));
                });
        lines.sort(Comparator.comparing(SettingLine::name));
        return List.copyOf(lines);
    }

    /// Classifies a setting that refers to an undeclared provider. The placeholder itself would
    /// become the value, which may be a password.
    private static SettingEffect literal(String provider, GivenSettings given) {
        return given.isIgnored(ConfigProviders.NAMES)
                ? SettingEffect.honored("is used as it is written, with its placeholder")
                : SettingEffect.refused(
                        "refers to a config provider that is not declared: add %s to %s, or list %s in %s to use the text as it is"
                                .formatted(
                                        provider,
                                        ConfigProviders.NAMES,
                                        ConfigProviders.NAMES,
                                        GivenSettings.IGNORED));
    }

    private void validate(SettingLine line) {
        Optional<Setting> definition = SettingClassifier.definition(line.name());
        String text = originals.get(line.name());
        if (definition.isEmpty() || text == null) {
            return;
        }
        try {
            definition.get().parse(text);
        } catch (ConfigException invalid) {
            String allowed =
                    definition.get().allowed().map(values -> "; valid values: " + values).orElse("");
            throw new InvalidSettingException(
                    invalid.getMessage() + allowed + " (from " + line.source() + ").");
        }
    }

    /// Returns one warning for each ignored setting or variable.
    List<String> warnings() {
        return messages(Status.IGNORED);
    }

    private List<String> messages(Status status) {
        return lines.stream()
                .flatMap(line -> line.message(status).stream())
                .collect(Collectors.toUnmodifiableList());
    }

    /// Omits the settings, which include passwords.
    @Override
    public String toString() {
        return "StartSettings" + lines;
    }
}

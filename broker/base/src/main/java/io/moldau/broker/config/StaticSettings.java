package io.moldau.broker.config;

import static io.moldau.broker.config.ClassifiedSetting.FILE;
import static io.moldau.broker.config.ClassifiedSetting.OVERRIDE;
import static io.moldau.broker.config.ClassifiedSetting.PACKAGE;

import io.moldau.broker.config.MergedSettings.SourcedValue;
import io.moldau.broker.config.SettingEffect.Status;
import io.moldau.broker.config.definition.ClusterSettingParser;
import io.moldau.broker.config.definition.NetworkSettings;
import io.moldau.broker.config.definition.Setting;
import io.moldau.broker.setting.ConfigProviders;
import io.moldau.broker.setting.InvalidSettingException;
import io.moldau.broker.text.CommaList;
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
/// @param classified the effect of each setting and environment variable, sorted by name
/// @param initialUsers the SCRAM users that a new cluster starts with
record StaticSettings(
        Map<String, String> settings,
        Map<String, String> originals,
        List<ClassifiedSetting> classified,
        List<InitialUser> initialUsers,
        DynamicSecrets dynamicSecrets) {

    private static final Pattern DURATION = Pattern.compile("(\\d{1,9})\\s*(ms|s|m|h|d)");
    private static final Map<String, Long> UNIT_MS =
            Map.of("ms", 1L, "s", 1_000L, "m", 60_000L, "h", 3_600_000L, "d", 86_400_000L);

    /// @throws InvalidSettingException if a setting is refused or has an invalid value
    static StaticSettings read(SettingSources sources) {
        StaticSettings staticSettings = inspect(sources);
        List<String> refused =
                staticSettings.classified.stream()
                        .filter(setting -> setting.effect().status() == Status.REFUSED)
                        .map(ClassifiedSetting::name)
                        .toList();
        if (!refused.isEmpty()) {
            throw new InvalidSettingException(
                    "%s To start without %s, set %s=%s."
                            .formatted(
                                    String.join(" ", staticSettings.messages(Status.REFUSED)),
                                    refused.size() == 1 ? "it" : "them",
                                    MergedSettings.IGNORED,
                                    String.join(",", refused)));
        }
        staticSettings.validateValues();
        return staticSettings;
    }

    /// Whether `listeners` is set, and neither the default nor derived from the advertised ones.
    boolean setsListeners() {
        return sourceOf("listeners")
                .filter(source ->
                        !isVariable(source)
                                || !sourceOf("advertised.listeners").equals(Optional.of(source)))
                .isPresent();
    }

    private Optional<String> sourceOf(String name) {
        return classified.stream()
                .filter(setting -> setting.name().equals(name) && originals.containsKey(name))
                .map(ClassifiedSetting::source)
                .findFirst();
    }

    void validateValues() {
        classified.forEach(this::validate);
    }

    /// Returns [#classified] with each invalid value marked.
    List<ClassifiedSetting> validated() {
        return classified.stream().map(this::validated).toList();
    }

    private ClassifiedSetting validated(ClassifiedSetting setting) {
        try {
            validate(setting);
            return setting;
        } catch (InvalidSettingException invalid) {
            return setting.invalid();
        }
    }

    /// Merges and classifies the settings without validating their values.
    ///
    /// @throws InvalidSettingException if a file or a config provider that they need fails
    static StaticSettings inspect(SettingSources sources) {
        var merged = merge(sources, ignoredIn(sources));
        List<InitialUser> users = applyImageVariables(sources.environment(), merged);
        reportOverridden(sources.file(), merged);
        Map<String, String> written = merged.texts();
        var providers = new ConfigProviders(written, sources.environment());
        providers
                .resolve(written)
                .forEach((name, text) ->
                        merged.put(name, text, merged.find(name).orElseThrow().source()));
        unifyNodeId(merged);
        readDurations(merged);
        deriveListenersFromAdvertised(merged);
        deriveAdminAddress(merged);
        PackageDefaults.apply(sources.environment(), merged);

        Map<String, String> originals = merged.texts();
        Map<String, String> settings = new HashMap<>(originals);
        settings.keySet().removeIf(UnsupportedKafkaSettings::contains);
        return new StaticSettings(
                Map.copyOf(settings),
                Map.copyOf(originals),
                classified(merged, written, providers),
                users,
                new DynamicSecrets(providers));
    }

    private static MergedSettings merge(SettingSources sources, Set<String> ignored) {
        var merged = new MergedSettings(ignored);
        sources.file().forEach((name, text) -> merged.put(name.strip(), text, FILE));
        EnvironmentReader.read(sources.environment(), merged);
        sources.overrides().forEach((name, text) -> merged.put(name.strip(), text, OVERRIDE));
        EnvironmentReader.restoreListenerNames(merged);
        return merged;
    }

    /// Reports the file's settings to which a variable gives another value. The values may be
    /// secrets, so they are omitted.
    private static void reportOverridden(Map<String, String> file, MergedSettings merged) {
        file.forEach((key, text) -> {
            String name = key.strip();
            merged.find(name.equals("log.dir") ? "log.dirs" : name)
                    .or(() -> merged.find(name))
                    .filter(value ->
                            isVariable(value.source()) && !value.text().equals(text.strip()))
                    .ifPresent(value ->
                            merged.report(
                                    name + " in " + FILE,
                                    FILE,
                                    SettingEffect.ignored(
                                            "has no effect: the variable %s overrides it"
                                                    .formatted(value.source()))));
        });
    }

    private static Set<String> ignoredIn(SettingSources sources) {
        Map<String, String> environment = new HashMap<>(sources.environment());
        environment.keySet().removeIf(variable -> !variable.endsWith("_IGNORED_SETTINGS"));
        var only = new SettingSources(sources.file(), environment, sources.overrides());
        return Set.copyOf(CommaList.items(merge(only, Set.of()).text(MergedSettings.IGNORED)));
    }

    private static List<InitialUser> applyImageVariables(
            Map<String, String> environment, MergedSettings merged) {
        var variables = new ContainerImageVariables(environment, merged);
        variables
                .get("KAFKA_KRAFT_CLUSTER_ID")
                .ifPresent(
                        id -> merged.put("moldau.cluster.id", id, "KAFKA_KRAFT_CLUSTER_ID_FILE"));
        String mechanisms = "KAFKA_CFG_SASL_ENABLED_MECHANISMS";
        variables
                .get(mechanisms)
                .ifPresent(list -> merged.put("sasl.enabled.mechanisms", list, mechanisms));
        if (merged.text("controller.quorum.voters").isEmpty()
                && merged.text("controller.quorum.bootstrap.servers").isEmpty()) {
            // Each entry is ID@HOST:PORT:DIRECTORY_ID.
            String initial = "KAFKA_INITIAL_CONTROLLERS";
            variables
                    .get(initial)
                    .map(list -> list.replaceAll(":[\\w-]{22}(?=\\s*(,|$))", ""))
                    .ifPresent(voters -> merged.put("controller.quorum.voters", voters, initial));
        }
        SecretsDirectory.apply(variables, merged);
        BitnamiTls.apply(variables, merged);
        List<InitialUser> users = BitnamiSasl.apply(variables, merged);
        variables.report();
        return users;
    }

    /// `broker.id` is the older name of `node.id`. Sets both to the same value.
    private static void unifyNodeId(MergedSettings merged) {
        Optional<SourcedValue> node = merged.find("node.id");
        Optional<SourcedValue> broker = merged.find("broker.id");
        if (node.isPresent()
                && broker.isPresent()
                && !node.get().text().equals(broker.get().text())) {
            throw new InvalidSettingException(
                    "node.id=%s and broker.id=%s are the same setting and must be equal; remove one of them."
                            .formatted(node.get().text(), broker.get().text()));
        }
        node.or(() -> broker)
                .ifPresent(id -> {
                    merged.putIfAbsent("node.id", id.text(), id.source());
                    merged.putIfAbsent("broker.id", id.text(), id.source());
                });
    }

    /// Converts a duration such as `quorum.voter.replace.after=10m` to the setting in milliseconds.
    private static void readDurations(MergedSettings merged) {
        String name = ClusterSettingParser.REPLACE_AFTER_WITH_UNIT;
        merged.remove(name)
                .ifPresent(withUnit ->
                        merged.put(
                                ClusterSettingParser.REPLACE_AFTER,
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
    /// advertised ports, as the container images do. [DefaultListeners] chooses the hosts.
    private static void deriveListenersFromAdvertised(MergedSettings merged) {
        Optional<SourcedValue> advertised =
                merged.find("advertised.listeners").filter(entry -> isVariable(entry.source()));
        if (advertised.isEmpty() || merged.find("listeners").isPresent()) {
            return;
        }
        Map<Integer, ListenerParser.Entry> byPort = new TreeMap<>();
        List<String> bound = new ArrayList<>();
        for (String text : advertised.get().text().split(",", -1)) {
            ListenerParser.Entry entry = ListenerParser.parse("advertised.listeners", text);
            ListenerParser.Entry other = byPort.putIfAbsent(entry.port(), entry);
            if (other != null) {
                throw new InvalidSettingException(
                        "advertised.listeners assigns port %s to both %s and %s; set listeners to give each of them a bind address."
                                .formatted(entry.port(), other.name(), entry.name()));
            }
            bound.add(entry.name() + "://:" + entry.port());
        }
        merged.put("listeners", String.join(",", bound), advertised.get().source());
    }

    /// Other machines cannot reach the default address of the admin endpoint.
    private static void deriveAdminAddress(MergedSettings merged) {
        merged.find(NetworkSettings.ADMIN_REMOTE_INSECURE.name())
                .filter(value -> Boolean.parseBoolean(value.text()))
                .ifPresent(value ->
                        merged.putIfAbsent(
                                "admin.listen",
                                ":" + ClusterSettingParser.ADMIN_PORT,
                                value.source()));
    }

    private static boolean isVariable(String source) {
        return !source.equals(FILE) && !source.equals(OVERRIDE);
    }

    /// Classifies every setting.
    ///
    /// @param written the values before placeholders were resolved, which are safe to show
    private static List<ClassifiedSetting> classified(
            MergedSettings merged, Map<String, String> written, ConfigProviders providers) {
        var classifier = new SettingClassifier(merged.texts());
        List<ClassifiedSetting> classified = new ArrayList<>(merged.reported());
        merged.texts()
                .forEach((name, text) -> {
                    if (name.equals("broker.id") && !written.containsKey(name)) {
                        return; // Only a copy of node.id.
                    }
                    var definition = SettingClassifier.definition(name);
                    String source = merged.find(name).orElseThrow().source();
                    // A package can replace what was written, such as the file's log.dirs.
                    String asWritten =
                            source.equals(PACKAGE) ? text : written.getOrDefault(name, text);
                    var effect = classifier.classify(name);
                    if (effect.status() == Status.HONORED) {
                        effect =
                                providers
                                        .undeclaredIn(asWritten)
                                        .map(provider -> undeclaredProviderEffect(provider, merged))
                                        .orElse(effect);
                    }
                    boolean isShown =
                            definition
                                    .map(setting -> !setting.sensitive())
                                    .orElse(name.endsWith(".class"));
                    classified.add(
                            new ClassifiedSetting(
                                    name,
                                    Optional.of(asWritten).filter(_ -> isShown),
                                    source,
                                    effect));
                });
        classified.sort(Comparator.comparing(ClassifiedSetting::name));
        return List.copyOf(classified);
    }

    /// Classifies a setting that refers to an undeclared provider. The placeholder itself would
    /// become the value, which may be a password.
    private static SettingEffect undeclaredProviderEffect(String provider, MergedSettings merged) {
        return merged.isIgnored(ConfigProviders.NAMES)
                ? SettingEffect.honored("is used as it is written, with its placeholder")
                : SettingEffect.refused(
                        "refers to a config provider that is not declared: add %s to %s, or list %s in %s to use the text as it is"
                                .formatted(
                                        provider,
                                        ConfigProviders.NAMES,
                                        ConfigProviders.NAMES,
                                        MergedSettings.IGNORED));
    }

    private void validate(ClassifiedSetting setting) {
        Optional<Setting> definition = SettingClassifier.definition(setting.name());
        String text = originals.get(setting.name());
        if (definition.isEmpty() || text == null) {
            return;
        }
        try {
            definition.get().parse(text);
        } catch (ConfigException invalid) {
            String allowed =
                    definition
                            .get()
                            .validator()
                            .map(values -> "; valid values: " + values)
                            .orElse("");
            throw new InvalidSettingException(
                    invalid.getMessage() + allowed + " (from " + setting.source() + ").");
        }
    }

    /// Returns one warning for each ignored setting or variable.
    List<String> warnings() {
        return messages(Status.IGNORED);
    }

    private List<String> messages(Status status) {
        return classified.stream()
                .flatMap(setting -> setting.message(status).stream())
                .collect(Collectors.toUnmodifiableList());
    }

    /// Omits the settings, which include passwords.
    @Override
    public String toString() {
        return "StartSettings" + classified;
    }
}

package io.moldau.cli.apply;

import io.moldau.broker.acl.NameSpelling;
import io.moldau.broker.quota.value.QuotaEntities;
import io.moldau.broker.quota.value.QuotaValues;
import io.moldau.cli.admin.AclExplanation;
import io.moldau.cli.admin.AclOptions;
import io.moldau.cli.admin.AddingReplicas;
import io.moldau.cli.apply.file.Ownership;
import io.moldau.cli.apply.file.Ownership.Kind;
import io.moldau.cli.apply.file.Setup;
import io.moldau.cli.apply.file.UserEntries;
import io.moldau.cli.common.CliException;
import io.moldau.cli.common.Lookups;
import io.moldau.cli.text.Table;
import io.moldau.env.UrlSecrets;
import io.moldau.metadata.QuotaEntity;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.resource.PatternType;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.snakeyaml.engine.v2.api.Dump;
import org.snakeyaml.engine.v2.api.DumpSettings;
import org.snakeyaml.engine.v2.common.FlowStyle;
import org.snakeyaml.engine.v2.schema.CoreSchema;

/// Writes the objects of a cluster as the files of `moldau apply`. Everything is read before the
/// first file is written, and equal clusters yield equal files.
@NullMarked
final class SetupExport {
    private static final String FILE_NAME = "cluster.yaml";

    private final Path directory;
    private final Ownership ownership;
    private final Map<String, Object> document = new LinkedHashMap<>();
    private final Table counts = new Table("section", "entries");
    private final List<String> omissions = new ArrayList<>();
    private final SubjectExport subjects = new SubjectExport(omissions);

    SetupExport(Path directory, List<String> patterns) throws IOException {
        this.directory = directory;
        this.ownership = Ownership.of(patterns);
        document.put("owns", patterns);
        if (Files.exists(directory)) {
            try (var entries = Files.list(directory)) {
                if (entries.anyMatch(
                        entry -> !String.valueOf(entry.getFileName()).startsWith("."))) {
                    throw CliException.usage(
                            "%s is not empty. Export to a new directory.".formatted(directory));
                }
            }
        }
    }

    Path file() {
        return directory.resolve(FILE_NAME);
    }

    Table counts() {
        return counts;
    }

    /// Returns a sentence for each object that the files cannot express.
    List<String> omissions() {
        return omissions;
    }

    void read(ClusterReader cluster) throws Exception {
        var denial =
                Rejections.of(() -> {
                    if (ownership.ownsCluster()) {
                        readCluster(cluster);
                    }
                    add("topics", topics(cluster));
                    add("groups", groups(cluster));
                    add("schemas", subjects.read(cluster, ownership));
                    if (!subjects.ignored().isEmpty()) {
                        document.put("ignores", Map.of("subjects", subjects.ignored()));
                    }
                    add("users", users(cluster));
                    add("quotas", quotas(cluster));
                });
        if (denial.isPresent()) {
            throw CliException.failure(
                    "Nothing was written, because a part of the cluster cannot be read. "
                            + denial.get());
        }
    }

    /// An empty section is written too, so that its later objects can be pruned.
    private void add(String section, List<Map<String, Object>> entries) {
        counts.row(section, entries.size());
        document.put(section, entries);
    }

    /// Returns a mapping with the fields in order, without those that are false or empty.
    static Map<String, Object> entry(Object... namesAndValues) {
        var entry = new LinkedHashMap<String, Object>();
        for (int i = 0; i < namesAndValues.length; i += 2) {
            if (!List.of(false, "", List.of(), Map.of()).contains(namesAndValues[i + 1])) {
                entry.put((String) namesAndValues[i], namesAndValues[i + 1]);
            }
        }
        return entry;
    }

    private static Object scalar(String text) {
        if (text.matches("0|-?[1-9][0-9]*")) {
            return new BigInteger(text);
        }
        return text.matches("true|false") ? Boolean.valueOf(text) : text;
    }

    private Map<String, Object> settings(
            ClusterReader cluster, ConfigResource resource, Config config) throws Exception {
        var settings = new LinkedHashMap<String, Object>();
        for (var entry : ClusterReader.overrides(resource.type(), config).values()) {
            if (!UrlSecrets.isMasked(entry.value()) && !cluster.isAutomatic(resource, entry)) {
                settings.put(entry.name(), scalar(entry.value()));
            }
        }
        return settings;
    }

    private void readCluster(ClusterReader cluster) throws Exception {
        var config = Lookups.config(cluster.admin(), ConfigResource.Type.BROKER, "").get();
        config.entries().stream()
                .filter(entry -> entry.value() == null || UrlSecrets.isMasked(entry.value()))
                .forEach(entry ->
                        omissions.add(
                                "The cluster's setting %s is left out, because its value is hidden."
                                        .formatted(entry.name())));
        var section = new LinkedHashMap<String, Object>();
        section.put("config", settings(cluster, ClusterReader.CLUSTER, config));
        if (!cluster.registry().isAbsent()) {
            var registry =
                    new TreeMap<>(new SubjectClient(cluster.registry(), Map.of()).config(""));
            SchemaPlanner.REGISTRY_DEFAULTS.forEach(registry::remove);
            if (Contracts.hasSecret(registry)) {
                omissions.add(
                        "The schema registry's settings are left out, because their metadata has a sensitive property.");
            } else {
                section.put("schemaRegistry", registry);
            }
        }
        document.put("cluster", section);
    }

    private List<Map<String, Object>> topics(ClusterReader cluster) throws Exception {
        var names = cluster.ownedTopics(ownership);
        var described = cluster.topics(names);
        var configs = cluster.configs(ConfigResource.Type.TOPIC, names);
        var topics = new ArrayList<TopicDescription>();
        for (var name : names) {
            topics.add(ClusterReader.resultOf(described, name));
        }
        var entries = new ArrayList<Map<String, Object>>();
        for (var topic : AddingReplicas.removeFrom(topics, cluster.admin())) {
            var resource = new ConfigResource(ConfigResource.Type.TOPIC, topic.name());
            entries.add(
                    entry(
                            "name", topic.name(),
                            "partitions", topic.partitions().size(),
                            "replicationFactor", topic.partitions().getFirst().replicas().size(),
                            "config",
                                    settings(
                                            cluster,
                                            resource,
                                            ClusterReader.resultOf(configs, resource))));
        }
        return entries;
    }

    private List<Map<String, Object>> groups(ClusterReader cluster) throws Exception {
        var names = cluster.ownedGroups(ownership);
        var configs = cluster.configs(ConfigResource.Type.GROUP, names);
        var entries = new ArrayList<Map<String, Object>>();
        for (var name : names) {
            var resource = new ConfigResource(ConfigResource.Type.GROUP, name);
            var settings = settings(cluster, resource, ClusterReader.resultOf(configs, resource));
            if (!settings.isEmpty()
                    && isExpressible(
                            "The group " + name, NameSpelling.blanksProblem("group id", name))) {
                entries.add(entry("name", name, "config", settings));
            }
        }
        return entries;
    }

    private boolean isExpressible(String object, Optional<String> problem) {
        problem.ifPresent(reason -> omissions.add("%s is left out. %s".formatted(object, reason)));
        return problem.isEmpty();
    }

    /// An admin user is created by a node's `--admin-user`, and is listed only for its ACLs.
    private List<Map<String, Object>> users(ClusterReader cluster) throws Exception {
        var acls = cluster.acls();
        var logins = new TreeSet<>(cluster.credentials().keySet());
        if (!logins.isEmpty()) {
            logins.removeAll(cluster.api().admins());
        }
        var principals = new TreeSet<>(acls.keySet());
        logins.forEach(name -> principals.add(Setup.USER_PREFIX + name));
        var entries = new ArrayList<Map<String, Object>>();
        for (var principal : principals) {
            var name = Setup.nameOf(principal);
            boolean isUser = !name.equals(principal);
            boolean hasPassword = isUser && logins.contains(name);
            var problem =
                    hasPassword
                            ? NameSpelling.scramUserProblem(name)
                            : NameSpelling.userProblem(name).filter(_ -> isUser);
            if (ownership.owns(Kind.USER, name) && isExpressible(principal, problem)) {
                var entry = entry(isUser ? "name" : "principal", name, "hasPassword", hasPassword);
                entry.put("acls", acls(acls.getOrDefault(principal, Set.of())));
                entries.add(entry);
            }
        }
        return entries;
    }

    /// ACLs that differ only in their operations share an entry.
    private List<Map<String, Object>> acls(Set<AclBinding> acls) {
        var operations = new LinkedHashMap<Map<String, Object>, List<String>>();
        for (var acl : acls) {
            if (!isExpressible(
                    "The ACL for " + AclExplanation.describe(acl), UserEntries.problemOf(acl))) {
                continue;
            }
            var field = UserEntries.RESOURCE_FIELDS.get(acl.pattern().resourceType());
            var entry = field == null ? entry("cluster", true) : entry(field, acl.pattern().name());
            entry.putAll(
                    entry(
                            "prefixed", acl.pattern().patternType() == PatternType.PREFIXED,
                            "host", acl.entry().host().equals("*") ? "" : acl.entry().host(),
                            "deny", acl.entry().permissionType() == AclPermissionType.DENY));
            operations
                    .computeIfAbsent(entry, _ -> new ArrayList<>())
                    .add(AclOptions.displayName(acl.entry().operation()));
        }
        var entries = new ArrayList<Map<String, Object>>();
        operations.forEach((common, names) -> {
            entries.add(new LinkedHashMap<>(common));
            entries.getLast().put("operations", names);
        });
        return entries;
    }

    private List<Map<String, Object>> quotas(ClusterReader cluster) throws Exception {
        var entries = new ArrayList<Map<String, Object>>();
        cluster.quotas()
                .forEach((entity, limits) -> {
                    var owner = Setup.QuotaOwner.of(entity);
                    if (ownership.owns(owner.kind(), owner.name())
                            && isExpressible(
                                    "The quota of " + QuotaEntities.describe(entity),
                                    QuotaEntities.spellingProblem(entity))) {
                        var config = new LinkedHashMap<String, Object>();
                        limits.forEach((key, value) ->
                                config.put(key.toString(), scalar(QuotaValues.format(key, value))));
                        entries.add(
                                entry(
                                        "user",
                                        spell(entity.user()),
                                        "clientId",
                                        spell(entity.clientId()),
                                        "ip",
                                        spell(entity.ip()),
                                        "config",
                                        config));
                    }
                });
        return entries;
    }

    private static String spell(QuotaEntity.@Nullable Name name) {
        return name == null ? "" : Setup.spell(name);
    }

    /// The main file appears last and at once, so that an interrupted export cannot be applied.
    void write() throws IOException {
        Files.createDirectories(directory);
        subjects.write(directory);
        var settings =
                DumpSettings.builder()
                        .setSchema(new CoreSchema())
                        .setDefaultFlowStyle(FlowStyle.BLOCK)
                        .setIndicatorIndent(2)
                        .setIndentWithIndicator(true)
                        .setSplitLines(false)
                        .setDereferenceAliases(true)
                        .build();
        var partial = directory.resolve("." + FILE_NAME);
        Files.writeString(partial, new Dump(settings).dumpToString(document));
        Files.move(partial, file(), StandardCopyOption.ATOMIC_MOVE);
    }
}

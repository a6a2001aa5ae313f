package io.moldau.cli.apply.file;

import io.moldau.broker.acl.NameSpelling;
import io.moldau.broker.quota.value.QuotaEntities;
import io.moldau.broker.quota.value.QuotaValues;
import io.moldau.cli.apply.file.Ownership.Kind;
import io.moldau.metadata.QuotaEntity;
import io.moldau.metadata.QuotaKey;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/// Collects the entries of all documents, and checks them against each other.
@NullMarked
final class SetupReader {
    static final List<String> SECTIONS =
            List.of("topics", "users", "quotas", "schemas", "groups", "cluster", "owns", "ignores");

    /// A field with this prefix only holds anchors.
    private static final String EXTENSION = "x-";

    private static final Pattern TOPIC_NAME = Pattern.compile("[\\w.-]{1,249}");

    private final boolean readsPasswords;
    private final Ownership ownership = new Ownership();
    private final Map<String, Setup.Topic> topics = new LinkedHashMap<>();
    private final Map<String, Setup.User> users = new LinkedHashMap<>();
    private final Map<QuotaEntity, Setup.Quota> quotas = new LinkedHashMap<>();
    private final Map<String, Setup.Settings> groups = new LinkedHashMap<>();
    private final Map<String, Setup.Subject> subjects = new LinkedHashMap<>();
    private boolean listsUsers;
    private Setup.@Nullable Settings cluster;
    private Setup.@Nullable Subject registry;

    SetupReader(boolean readsPasswords) {
        this.readsPasswords = readsPasswords;
    }

    void read(Value value) {
        var document = Fields.of(withoutExtensions(value), "A file", SECTIONS);
        ownership.read(document);
        document.list("topics").forEach(this::readTopic);
        listsUsers |= document.byName().containsKey("users");
        document.list("users").forEach(this::readUser);
        document.list("quotas").forEach(this::readQuota);
        document.list("groups").forEach(this::readGroup);
        for (var entry : document.list("schemas")) {
            var subject = SubjectEntries.read(entry);
            add(subjects, subject.name(), subject, "The subject " + subject.name());
            ownership.list(Kind.SUBJECT, subject.name(), subject.location());
        }
        var settings = document.get("cluster");
        if (settings != null) {
            readCluster(settings);
        }
    }

    private static Value withoutExtensions(Value document) {
        if (!(document instanceof Value.Mapping mapping)) {
            return document;
        }
        var fields = new LinkedHashMap<>(mapping.fields());
        fields.keySet().removeIf(name -> name.startsWith(EXTENSION) || name.equals("$schema"));
        return new Value.Mapping(mapping.location(), fields);
    }

    private static <K, E extends Setup.Entry> void add(
            Map<K, E> entries, K key, E entry, String subject) {
        rejectSecond(entries.putIfAbsent(key, entry), entry, subject);
    }

    private static void rejectSecond(
            Setup.@Nullable Entry first, Setup.Entry second, String subject) {
        if (first != null) {
            throw second.location()
                    .invalid(
                            "%s is listed twice, also in %s. Merge the entries."
                                    .formatted(subject, first.location()));
        }
    }

    private void readTopic(Value value) {
        var fields =
                Fields.of(
                        value,
                        "A topic",
                        List.of("name", "partitions", "replicationFactor", "config"));
        var name = fields.requiredText("name");
        if (!TOPIC_NAME.matcher(name).matches()) {
            throw fields.locationOf("name")
                    .invalid(
                            "'%s' is not a topic's name, which has up to 249 ASCII letters, digits, '.', '_' and '-'."
                                    .formatted(name));
        }
        var topic =
                new Setup.Topic(
                        fields.location(),
                        name,
                        count(fields, "partitions"),
                        count(fields, "replicationFactor"),
                        fields.settings("config"));
        add(topics, name, topic, "The topic " + name);
        ownership.list(Kind.TOPIC, name, fields.location());
    }

    /// As in Kafka's requests, -1 selects the cluster's default.
    private static @Nullable Integer count(Fields fields, String name) {
        var count = fields.integer(name);
        if (count == null || count == -1) {
            return null;
        }
        if (count < 1) {
            throw fields.locationOf(name).invalid("'%s' must be at least 1.".formatted(name));
        }
        return count;
    }

    private void readUser(Value value) {
        var fields = UserEntries.fieldsOf(value);
        var user = UserEntries.read(fields, readsPasswords);
        add(users, user.principal(), user, "The user " + user.name());
        ownership.list(Kind.USER, user.name(), user.location());
        if (fields.has("quotas")) {
            addQuota(QuotaEntity.ofUser(new QuotaEntity.Name(user.name())), fields, "quotas");
        }
    }

    private void readQuota(Value value) {
        var fields = Fields.of(value, "A quota", List.of("user", "clientId", "ip", "config"));
        if (fields.has("ip") == (fields.has("user") || fields.has("clientId"))) {
            throw fields.location()
                    .invalid("A quota needs a user, a clientId or both, or else an ip.");
        }
        var entity =
                new QuotaEntity(
                        nameIn(fields, "user"), nameIn(fields, "clientId"), nameIn(fields, "ip"));
        fields.location().reject(QuotaEntities.spellingProblem(entity));
        addQuota(entity, fields, "config");
    }

    private static QuotaEntity.@Nullable Name nameIn(Fields fields, String field) {
        if (!fields.byName().containsKey(field)) {
            return null;
        }
        var name = fields.requiredText(field);
        return name.equals(Setup.DEFAULT_ENTITY)
                ? QuotaEntity.Name.DEFAULT
                : new QuotaEntity.Name(name);
    }

    private void addQuota(QuotaEntity entity, Fields fields, String field) {
        var limits = new EnumMap<QuotaKey, Double>(QuotaKey.class);
        for (var limit : fields.mapping(field)) {
            var key = limit.location().parsing(() -> QuotaValues.key(limit.name()));
            var text = Fields.settingOf(limit);
            limits.put(key, limit.location().parsing(() -> QuotaValues.parse(key, text)));
        }
        add(
                quotas,
                entity,
                new Setup.Quota(fields.location(), limits),
                "The quota of " + QuotaEntities.describe(entity));
        var owner = Setup.QuotaOwner.of(entity);
        ownership.listQuota(owner.kind(), owner.name(), fields.location());
    }

    private void readGroup(Value value) {
        var fields = Fields.of(value, "A group", List.of("name", "config"));
        var name = fields.requiredText("name");
        fields.location().reject(NameSpelling.blanksProblem("group id", name));
        add(
                groups,
                name,
                new Setup.Settings(fields.location(), fields.settings("config")),
                "The group " + name);
        ownership.list(Kind.GROUP, name, fields.location());
    }

    private void readCluster(Value value) {
        var fields = Fields.of(value, "The cluster", List.of("config", "schemaRegistry"));
        if (fields.has("config")) {
            var settings =
                    new Setup.Settings(fields.locationOf("config"), fields.settings("config"));
            rejectSecond(cluster, settings, "The cluster's config");
            cluster = settings;
        }
        if (fields.has("schemaRegistry")) {
            var settings =
                    new Setup.Subject(
                            fields.locationOf("schemaRegistry"),
                            "",
                            List.of(),
                            SubjectEntries.config(fields, "schemaRegistry"));
            rejectSecond(registry, settings, "The cluster's schemaRegistry");
            registry = settings;
        }
    }

    Setup result() {
        ownership.check();
        return new Setup(
                ownership,
                topics,
                users,
                listsUsers,
                quotas,
                groups,
                SubjectEntries.inOrderOfReferences(subjects),
                cluster,
                registry);
    }
}

package io.moldau.cli.apply;

import io.moldau.broker.quota.value.QuotaEntities;
import io.moldau.broker.quota.value.QuotaValues;
import io.moldau.broker.records.registry.Subjects;
import io.moldau.cli.apply.file.Ownership;
import io.moldau.cli.apply.file.Ownership.Kind;
import io.moldau.cli.common.CliException;
import io.moldau.cli.common.Lookups;
import io.moldau.cli.common.ProgressLine;
import io.moldau.cli.endpoint.ListenerAccess;
import io.moldau.cli.endpoint.ListenerRegistry;
import io.moldau.cli.schemas.RegistryClient;
import io.moldau.cli.schemas.RegistryReader;
import io.moldau.metadata.QuotaEntity;
import io.moldau.metadata.QuotaKey;
import java.util.Collection;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ExecutionException;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.DescribeClusterOptions;
import org.apache.kafka.clients.admin.ListConfigResourcesOptions;
import org.apache.kafka.clients.admin.ScramCredentialInfo;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.config.TopicConfig;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.errors.ClusterAuthorizationException;
import org.apache.kafka.common.errors.SecurityDisabledException;
import org.apache.kafka.common.quota.ClientQuotaFilter;
import org.jspecify.annotations.NullMarked;

/// Reads the objects of a cluster in few requests. A read fails if the client may see only a part
/// of its result.
@NullMarked
record ClusterReader(
        Admin admin, ListenerRegistry registry, ListenerAccess api, ProgressLine progress) {

    /// The end of a name that no ACL is expected to name.
    private static final String PROBE = "moldau-apply-probe";

    static final ConfigResource CLUSTER = new ConfigResource(ConfigResource.Type.BROKER, "");

    static <K, V> V resultOf(Map<K, KafkaFuture<V>> results, K key)
            throws ExecutionException, InterruptedException {
        return Objects.requireNonNull(results.get(key)).get();
    }

    /// Sends the next request when the last one has its response, so that no deadline passes in a
    /// queue.
    private <K, V> Map<K, KafkaFuture<V>> inBatches(
            String objects, Collection<K> keys, Function<List<K>, Map<K, KafkaFuture<V>>> request)
            throws Exception {
        var results = new HashMap<K, KafkaFuture<V>>();
        for (var batch : Lookups.batches(keys, Lookups.RESOURCES_PER_REQUEST)) {
            progress.show(
                    "Reading %s %s"
                            .formatted(objects, ProgressLine.bar(results.size(), keys.size())));
            var responses = request.apply(batch);
            for (var response : responses.values()) {
                var _ = Rejections.of(response::get);
            }
            results.putAll(responses);
        }
        return results;
    }

    Map<String, KafkaFuture<TopicDescription>> topics(Collection<String> names) throws Exception {
        return inBatches("topics", names, batch -> admin.describeTopics(batch).topicNameValues());
    }

    Map<ConfigResource, KafkaFuture<Config>> configs(
            ConfigResource.Type type, Collection<String> names) throws Exception {
        var resources = names.stream().map(name -> new ConfigResource(type, name)).toList();
        return inBatches("settings", resources, batch -> admin.describeConfigs(batch).values());
    }

    NavigableSet<String> ownedTopics(Ownership ownership) throws Exception {
        requireVisible(ownership.patterns(Kind.TOPIC));
        return owned(ownership, Kind.TOPIC, admin.listTopics().names().get());
    }

    /// A list of topics or subjects silently omits those that the client may not describe.
    private void requireVisible(List<String> patterns) throws Exception {
        var probes = new LinkedHashMap<String, String>();
        for (var pattern : patterns) {
            probes.put(
                    pattern.endsWith(Ownership.ALL) ? Ownership.prefixOf(pattern) + PROBE : pattern,
                    pattern);
        }
        var results = topics(probes.keySet());
        for (var probe : probes.entrySet()) {
            try {
                var _ = resultOf(results, probe.getKey());
            } catch (ExecutionException failure) {
                if (failure.getCause() instanceof AuthorizationException) {
                    throw CliException.failure(
                            "That needs the operation Describe on all topics that match '%s'."
                                    .formatted(probe.getValue()));
                }
            }
        }
    }

    private static NavigableSet<String> owned(
            Ownership ownership, Kind kind, Collection<String> names) {
        return names.stream()
                .filter(name -> ownership.owns(kind, name))
                .collect(Collectors.toCollection(TreeSet::new));
    }

    /// Returns the owned groups that may have settings.
    NavigableSet<String> ownedGroups(Ownership ownership) throws Exception {
        var patterns = ownership.patterns(Kind.GROUP);
        if (patterns.stream().noneMatch(pattern -> pattern.endsWith(Ownership.ALL))) {
            return owned(ownership, Kind.GROUP, patterns);
        }
        var listed =
                admin.listConfigResources(
                                Set.of(ConfigResource.Type.GROUP), new ListConfigResourcesOptions())
                        .all();
        return owned(
                ownership,
                Kind.GROUP,
                withRight("DescribeConfigs", listed).stream().map(ConfigResource::name).toList());
    }

    /// Includes the subjects that have only settings or only deleted versions.
    NavigableSet<String> ownedSubjects(Ownership ownership) throws Exception {
        if (registry.isAbsent()) {
            return new TreeSet<>();
        }
        requireVisible(
                ownership.patterns(Kind.SUBJECT).stream()
                        .map(pattern ->
                                pattern.substring(Subjects.context(pattern).length())
                                        .replaceFirst("-(key|value)$", ""))
                        .toList());
        return owned(
                ownership,
                Kind.SUBJECT,
                new RegistryReader(new RegistryClient(registry), progress).subjects());
    }

    /// Returns the ACLs by principal; none if the cluster has no authorizer.
    NavigableMap<String, Set<AclBinding>> acls() throws Exception {
        var byPrincipal = new TreeMap<String, Set<AclBinding>>();
        try {
            withRight("Describe", admin.describeAcls(AclBindingFilter.ANY).values()).stream()
                    .sorted(Comparator.comparing(AclBinding::toString))
                    .forEach(acl ->
                            byPrincipal
                                    .computeIfAbsent(
                                            acl.entry().principal(), _ -> new LinkedHashSet<>())
                                    .add(acl));
        } catch (ExecutionException failure) {
            if (!(failure.getCause() instanceof SecurityDisabledException)) {
                throw failure;
            }
        }
        return byPrincipal;
    }

    /// Returns the mechanisms of each SCRAM user.
    NavigableMap<String, List<ScramMechanism>> credentials() throws Exception {
        var users = new TreeMap<String, List<ScramMechanism>>();
        withRight("Describe", admin.describeUserScramCredentials().all())
                .forEach((name, user) ->
                        users.put(
                                name,
                                user.credentialInfos().stream()
                                        .map(ScramCredentialInfo::mechanism)
                                        .toList()));
        return users;
    }

    NavigableMap<QuotaEntity, Map<QuotaKey, Double>> quotas() throws Exception {
        var quotas = new TreeMap<QuotaEntity, Map<QuotaKey, Double>>(QuotaEntities.ORDER);
        withRight("DescribeConfigs", admin.describeClientQuotas(ClientQuotaFilter.all()).entities())
                .forEach((entity, values) -> {
                    var limits = new EnumMap<QuotaKey, Double>(QuotaKey.class);
                    values.forEach((name, value) -> limits.put(QuotaValues.key(name), value));
                    quotas.put(QuotaEntities.of(entity), limits);
                });
        return quotas;
    }

    private static <T> T withRight(String operation, KafkaFuture<T> result)
            throws ExecutionException, InterruptedException {
        return Lookups.find(result, ClusterAuthorizationException.class)
                .orElseThrow(() ->
                        CliException.failure(
                                "That needs the operation %s on the cluster."
                                        .formatted(operation)));
    }

    /// Returns the settings that are set on the resource itself, by name, except for hidden ones.
    static NavigableMap<String, ConfigEntry> overrides(ConfigResource.Type type, Config config) {
        var source =
                switch (type) {
                    case TOPIC -> ConfigEntry.ConfigSource.DYNAMIC_TOPIC_CONFIG;
                    case GROUP -> ConfigEntry.ConfigSource.DYNAMIC_GROUP_CONFIG;
                    default -> ConfigEntry.ConfigSource.DYNAMIC_DEFAULT_BROKER_CONFIG;
                };
        var overrides = new TreeMap<String, ConfigEntry>();
        config.entries().stream()
                .filter(entry -> entry.source() == source && entry.value() != null)
                .forEach(entry -> overrides.put(entry.name(), entry));
        return overrides;
    }

    /// Returns whether the cluster has the setting although no user has chosen it: the throttle of
    /// a reassignment, or the `min.insync.replicas` that follows from the number of brokers.
    boolean isAutomatic(ConfigResource resource, ConfigEntry setting) throws Exception {
        if (resource.equals(CLUSTER)
                && setting.name().equals(TopicConfig.MIN_IN_SYNC_REPLICAS_CONFIG)) {
            var options = new DescribeClusterOptions().includeFencedBrokers(true);
            return setting.value()
                    .equals(admin.describeCluster(options).nodes().get().size() < 3 ? "1" : "2");
        }
        return setting.name().endsWith(".replication.throttled.replicas");
    }
}

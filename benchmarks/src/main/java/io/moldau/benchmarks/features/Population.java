package io.moldau.benchmarks.features;

import io.moldau.benchmarks.compare.BrokerType;
import io.moldau.benchmarks.compare.Clients;
import io.moldau.benchmarks.compare.Cluster;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.Gatherers;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.ScramCredentialInfo;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.clients.admin.UserScramCredentialAlteration;
import org.apache.kafka.clients.admin.UserScramCredentialUpsertion;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.jspecify.annotations.NullMarked;

/// One node with many objects of each kind, which grow with the size of the cases.
///
/// Each topic has one partition and a setting, and every tenth has records. Each group has an
/// offset in one topic, and [#WIDE_GROUP] has one in all.
@NullMarked
final class Population {
    static final String WIDE_GROUP = "mirror";

    /// A group needs its topic, so the order matters.
    enum Kind {
        TOPICS,
        GROUPS,
        USERS,
        QUOTAS,
        ACLS,
        SUBJECTS
    }

    private static final int BATCH_SIZE = 500;
    private static final List<String> TEAMS =
            List.of("payments", "search", "shipping.eu", "ml_ops");
    private static final Map<String, String> AUTHORIZER =
            Map.of(
                    "authorizer.class.name",
                    "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
                    "super.users",
                    "User:ANONYMOUS");

    private final Cluster cluster;
    private final Clients clients;
    private final Http registry;
    private final Map<Kind, Integer> sizes = new EnumMap<>(Kind.class);

    private Population(Fixture fixture, BrokerType type, boolean hasAuthorizer) throws Exception {
        int port = fixture.freePort();
        registry = Http.ofPort(port);
        cluster =
                fixture.cluster(
                        type,
                        1,
                        hasAuthorizer
                                ? AUTHORIZER
                                : Map.of("schema.registry.listen", "127.0.0.1:" + port));
        clients = fixture.clients(cluster);
    }

    /// Returns a node that has these kinds of objects in the size of the trial. Moldau's ACLs are
    /// on a node of their own, because an authorizer makes the admin endpoint require a login.
    static Population of(Trial trial, BrokerType type, List<Kind> kinds) throws Exception {
        boolean hasAuthorizer = type == BrokerType.KAFKA || kinds.contains(Kind.ACLS);
        var population =
                trial.fixture()
                        .shared(
                                List.of(type, hasAuthorizer),
                                Population.class,
                                () -> new Population(trial.fixture(), type, hasAuthorizer));
        for (var kind : kinds) {
            population.grow(kind, trial.size());
        }
        return population;
    }

    Cluster cluster() {
        return cluster;
    }

    Http registry() {
        return registry;
    }

    static String topic(int index) {
        return "%s.events-%s".formatted(TEAMS.get(index % TEAMS.size()), index);
    }

    static String group(int index) {
        return "%s-service-%s".formatted(TEAMS.get(index % TEAMS.size()), index);
    }

    static String schema(int index) {
        var fields =
                IntStream.range(0, 5 + index % 20)
                        .mapToObj(
                                "{\"name\":\"field%s\",\"type\":[\"null\",\"string\"],\"default\":null}"
                                        ::formatted)
                        .collect(Collectors.joining(","));
        return "{\"type\":\"record\",\"name\":\"Event%s\",\"fields\":[%s]}"
                .formatted(index, fields);
    }

    private void grow(Kind kind, int size) throws Exception {
        var added = IntStream.range(sizes.getOrDefault(kind, 0), size).boxed();
        for (var batch : added.gather(Gatherers.windowFixed(BATCH_SIZE)).toList()) {
            switch (kind) {
                case TOPICS -> addTopics(batch);
                case GROUPS -> addGroups(batch);
                case USERS -> addUsers(batch);
                case QUOTAS ->
                        clients.admin()
                                .alterClientQuotas(map(batch, Population::quota))
                                .all()
                                .get();
                case ACLS -> clients.admin().createAcls(map(batch, Population::acl)).all().get();
                case SUBJECTS -> {
                    for (int index : batch) {
                        registry.register(topic(index) + "-value", schema(index));
                    }
                }
            }
            sizes.put(kind, batch.getLast() + 1);
        }
    }

    private void addTopics(List<Integer> batch) throws Exception {
        var settings = Map.of("retention.ms", "2592000000");
        clients.admin()
                .createTopics(
                        map(batch, i -> new NewTopic(topic(i), 1, (short) 1).configs(settings)))
                .all()
                .get();
        var filled = map(batch.stream().filter(i -> i % 10 == 0).toList(), Population::partition);
        clients.awaitLogs(filled);
        try (var producer = clients.producer(Map.of())) {
            var value = "{\"status\":\"paid\"}".getBytes(StandardCharsets.UTF_8);
            var sent =
                    Collections.nCopies(10, filled).stream()
                            .flatMap(List::stream)
                            .map(each -> producer.send(new ProducerRecord<>(each.topic(), value)))
                            .toList();
            for (var result : sent) {
                result.get();
            }
        }
    }

    private void addGroups(List<Integer> batch) throws Exception {
        var commits = new ArrayList<>(map(batch, i -> commit(group(i), List.of(i))));
        commits.add(commit(WIDE_GROUP, batch));
        KafkaFuture.allOf(commits.toArray(KafkaFuture<?>[]::new)).get();
    }

    private KafkaFuture<Void> commit(String group, List<Integer> topics) {
        var offsets =
                map(topics, Population::partition).stream()
                        .collect(
                                Collectors.toMap(
                                        Function.identity(), _ -> new OffsetAndMetadata(0)));
        return clients.admin().alterConsumerGroupOffsets(group, offsets).all();
    }

    private void addUsers(List<Integer> batch) throws Exception {
        var credential = new ScramCredentialInfo(ScramMechanism.SCRAM_SHA_256, 4096);
        List<UserScramCredentialAlteration> users =
                map(
                        batch,
                        i -> new UserScramCredentialUpsertion(group(i), credential, "secret-" + i));
        clients.admin().alterUserScramCredentials(users).all().get();
    }

    private static ClientQuotaAlteration quota(int index) {
        return new ClientQuotaAlteration(
                new ClientQuotaEntity(Map.of(ClientQuotaEntity.CLIENT_ID, group(index))),
                List.of(new ClientQuotaAlteration.Op("producer_byte_rate", 1e6 + index)));
    }

    private static AclBinding acl(int index) {
        return new AclBinding(
                new ResourcePattern(
                        ResourceType.TOPIC,
                        topic(index),
                        index % 3 == 0 ? PatternType.PREFIXED : PatternType.LITERAL),
                new AccessControlEntry(
                        "User:" + group(index), "*", AclOperation.READ, AclPermissionType.ALLOW));
    }

    private static TopicPartition partition(int index) {
        return new TopicPartition(topic(index), 0);
    }

    private static <T> List<T> map(List<Integer> indexes, IntFunction<T> function) {
        return indexes.stream().map(function::apply).toList();
    }
}

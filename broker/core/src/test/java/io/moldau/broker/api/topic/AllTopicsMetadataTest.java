package io.moldau.broker.api.topic;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.access.BuiltInAuthorizer;
import io.moldau.broker.access.RecentDenials;
import io.moldau.broker.api.AdminPolicies;
import io.moldau.broker.api.AllTopicsResponse;
import io.moldau.broker.api.FakeConnection;
import io.moldau.broker.api.HandlerFixture;
import io.moldau.broker.api.RequestHandler;
import io.moldau.broker.api.authz.BuiltInRequestAuthorizer;
import io.moldau.env.Clock;
import io.moldau.metadata.FeatureLevel;
import io.moldau.metadata.MetadataCommand.CreateAcl;
import io.moldau.metadata.MetadataCommand.CreateTopic;
import io.moldau.metadata.MetadataCommand.DeleteAcl;
import io.moldau.metadata.MetadataCommand.DeleteTopic;
import io.moldau.metadata.MetadataCommand.RaiseFeatureLevel;
import io.moldau.metadata.MetadataCommand.UnfenceNode;
import io.moldau.metadata.TopicImage;
import io.moldau.testing.Allocations;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataRequestData.MetadataRequestTopic;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.protocol.MessageUtil;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.junit.jupiter.api.Test;

/// The model is the response to a request that names the topics, which Kafka's classes encode.
class AllTopicsMetadataTest {
    private static final short LATEST = ApiKeys.METADATA.latestVersion();

    private static final class Cluster {
        final HandlerFixture fixture = new HandlerFixture();
        final Set<String> hidden = new HashSet<>();
        final RequestHandler<MetadataRequestData, MetadataResponseData> handler;

        /// The node that lacks the client's listener.
        int unreachable = -1;

        @SuppressWarnings("unchecked")
        Cluster(boolean hasAuthorizer) {
            fixture.store.apply(new RaiseFeatureLevel("", FeatureLevel.NEWEST));
            fixture.store.withNode(2).withNode(3, "rack");
            var plain =
                    new MetadataHandler(
                            fixture.metadata,
                            (node, context) ->
                                    node.id() == unreachable
                                            ? Optional.empty()
                                            : fixture.addresses.of(node, context),
                            new TopicCreator(fixture.metadata, fixture::config, AdminPolicies.NONE),
                            List.of());
            var authorizer =
                    new BuiltInRequestAuthorizer(
                            new BuiltInAuthorizer(() -> fixture.image().acls(), _ -> false, true),
                            new RecentDenials(Clock.system()),
                            fixture::image,
                            () -> false);
            handler =
                    hasAuthorizer
                            ? (RequestHandler<MetadataRequestData, MetadataResponseData>)
                                    authorizer.wrap(List.of(plain)).getFirst()
                            : plain;
        }

        MetadataResponseData send(int version, MetadataRequestData request) {
            return handler.handle(FakeConnection.context(ApiKeys.METADATA, version), request)
                    .join();
        }

        AllTopicsResponse list(int version) {
            return (AllTopicsResponse) send(version, new MetadataRequestData().setTopics(null));
        }

        void change(Random random, boolean changesAcls) {
            var name = "t" + random.nextInt(8);
            var topic = fixture.image().topic(name);
            var node = fixture.image().node(2 + random.nextInt(2));
            switch (random.nextInt(changesAcls ? 8 : 6)) {
                case 0 -> unreachable = random.nextInt(5);
                case 1 -> {
                    if (node.fenced()) {
                        fixture.store.apply(new UnfenceNode(node.id(), node.nodeEpoch()));
                    } else {
                        fixture.store.fence(node.id());
                    }
                }
                case 6 -> {
                    var acl = acl(name, AclOperation.DESCRIBE, AclPermissionType.DENY);
                    if (hidden.add(name)) {
                        fixture.store.apply(new CreateAcl(acl));
                    } else {
                        hidden.remove(name);
                        fixture.store.apply(new DeleteAcl(acl));
                    }
                }
                case 7 ->
                        fixture.store.apply(
                                new CreateAcl(
                                        acl(name, AclOperation.READ, AclPermissionType.ALLOW)));
                default ->
                        fixture.store.apply(
                                topic == null ? create(name, random) : new DeleteTopic(topic.id()));
            }
        }
    }

    private static CreateTopic create(String name, Random random) {
        var replicas = new ArrayList<List<Integer>>();
        int factor = 1 + random.nextInt(3);
        for (int i = random.nextInt(4); i >= 0; i--) {
            var nodes = new ArrayList<>(List.of(1, 2, 3));
            Collections.shuffle(nodes, random);
            replicas.add(List.copyOf(nodes.subList(0, factor)));
        }
        var id = new Uuid(random.nextLong(), random.nextLong());
        return new CreateTopic(name, id, -1, (short) -1, replicas, Map.of(), 1);
    }

    private static AclBinding acl(String topic, AclOperation operation, AclPermissionType type) {
        return new AclBinding(
                new ResourcePattern(ResourceType.TOPIC, topic, PatternType.LITERAL),
                new AccessControlEntry("User:ANONYMOUS", "*", operation, type));
    }

    private static byte[] bytesOf(MetadataResponseData response, int version) {
        return MessageUtil.byteBufferToArray(
                MessageUtil.toByteBufferAccessor(response, (short) version).buffer());
    }

    @Property(tries = 60)
    void everyVersionHasTheBytesOfKafkasEncoder(@ForAll long seed, @ForAll boolean hasAuthorizer) {
        var random = new Random(seed);
        var cluster = new Cluster(hasAuthorizer);
        cluster.fixture.store.withOffsetsTopic(2, 3);
        int usualVersion = random.nextInt(LATEST + 1);
        for (int step = 0; step < 60; step++) {
            cluster.change(random, hasAuthorizer);
            int version = random.nextBoolean() ? usualVersion : random.nextInt(LATEST + 1);
            var request =
                    new MetadataRequestData()
                            .setAllowAutoTopicCreation(false)
                            .setIncludeTopicAuthorizedOperations(
                                    version >= 8 && random.nextBoolean())
                            .setIncludeClusterAuthorizedOperations(
                                    version >= 8 && version <= 10 && random.nextBoolean());
            cluster.fixture.image().topics().stream()
                    .map(TopicImage::name)
                    .filter(name -> !cluster.hidden.contains(name))
                    .forEach(
                            name -> request.topics().add(new MetadataRequestTopic().setName(name)));
            var model = cluster.send(version, request).setThrottleTimeMs(step);

            var all = (AllTopicsResponse) cluster.send(version, request.setTopics(null));
            all.setThrottleTimeMs(step);

            assertThat(bytesOf(all, version)).isEqualTo(bytesOf(model, version));
            var errors = new EnumMap<Errors, Integer>(Errors.class);
            all.countErrors((error, count) -> errors.merge(error, count, Integer::sum));
            assertThat(errors).isEqualTo(errorsOf(model));
            assertThat(all.topics()).hasSameSizeAs(model.topics());
            assertThat(bytesOf(all, version)).isEqualTo(bytesOf(model, version));
        }
    }

    private static Map<Errors, Integer> errorsOf(MetadataResponseData response) {
        var errors = new EnumMap<>(Map.of(Errors.NONE, 1 + response.topics().size()));
        response.topics().stream()
                .flatMap(topic -> topic.partitions().stream())
                .forEach(each -> errors.merge(Errors.forCode(each.errorCode()), 1, Integer::sum));
        return errors;
    }

    @Test
    void aClusterWithoutTopicsHasAnEmptyList() {
        var cluster = new Cluster(true);

        assertThat(bytesOf(cluster.list(LATEST), LATEST))
                .isEqualTo(bytesOf(cluster.send(LATEST, new MetadataRequestData()), LATEST));
    }

    @Test
    void otherChangesAndVersionsWithTheSameLayoutShareTheBytes() {
        var cluster = new Cluster(true);
        cluster.fixture.store.withTopic("a", 2);
        var first = cluster.list(12).encodedTopics();

        cluster.fixture.store.apply(
                new CreateAcl(acl("a", AclOperation.READ, AclPermissionType.ALLOW)));

        assertThat(cluster.list(13).encodedTopics()).isNotNull().isSameAs(first);
    }

    @Test
    void aRepeatedListingAllocatesNothingPerTopic() {
        var cluster = new Cluster(true);
        for (int i = 0; i < 1_000; i++) {
            cluster.fixture.store.withTopic("many-" + i, 5);
        }
        assertThat(bytesOf(cluster.list(LATEST), LATEST))
                .isEqualTo(bytesOf(cluster.list(LATEST).duplicate(), LATEST));
        long before = Allocations.ofThisThread();

        var written = MessageUtil.toByteBufferAccessor(cluster.list(LATEST), LATEST).buffer();

        assertThat(Allocations.ofThisThread() - before - written.capacity()).isLessThan(16_000);
    }
}

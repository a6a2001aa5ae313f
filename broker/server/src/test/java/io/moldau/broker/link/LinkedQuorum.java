package io.moldau.broker.link;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.group.InMemoryMetadataStore;
import io.moldau.broker.link.client.SourceConfig;
import io.moldau.cli.link.LinkNode;
import io.moldau.metadata.FeatureLevel;
import io.moldau.metadata.MetadataCommand.ChangeLink;
import io.moldau.metadata.MetadataCommand.RaiseFeatureLevel;
import io.moldau.metadata.Outcome;
import io.moldau.metadata.Role;
import io.moldau.proto.link.CreateLink;
import io.moldau.proto.link.CreateLinkedTopic;
import io.moldau.proto.link.LinkChange;
import io.moldau.proto.link.LinkSettings;
import io.moldau.proto.link.LinkedTopic;
import io.moldau.proto.link.TopicNames;
import java.util.Map;
import org.apache.kafka.common.Uuid;

/// The metadata of a cluster whose link `old` copies one new topic of a running source.
public final class LinkedQuorum {
    public final InMemoryMetadataStore store = new InMemoryMetadataStore();
    public final Uuid topicId = Uuid.randomUuid();
    public final String topic = "orders-" + topicId;
    public final SourceConfig source;

    public LinkedQuorum(LinkNode node) throws Exception {
        node.createTopic(topic, Map.of());
        var settings =
                LinkSettings.newBuilder()
                        .setBootstrapServers(node.address())
                        .setTopics(topic)
                        .setSkipAcls(true)
                        .build();
        source = new SourceConfig("old", settings);
        store.apply(new RaiseFeatureLevel("", FeatureLevel.NEWEST));
        change(
                LinkChange.newBuilder()
                        .setCreate(
                                CreateLink.newBuilder()
                                        .setSettings(settings)
                                        .setSourceClusterId(
                                                node.admin().describeCluster().clusterId().get())));
        change(
                LinkChange.newBuilder()
                        .setCreateTopic(
                                CreateLinkedTopic.newBuilder()
                                        .setName(topic)
                                        .setTopicId(topicId.toString())
                                        .setSourceTopicId(Uuid.ZERO_UUID.toString())
                                        .setPartitionCount(1)
                                        .setReplicationFactor(1)));
    }

    public void change(LinkChange.Builder change) {
        assertThat(store.apply(new ChangeLink(change.setLink("old").build())))
                .isInstanceOf(Outcome.Accepted.class);
    }

    public void promote() {
        change(LinkChange.newBuilder().setForcePromotion(TopicNames.getDefaultInstance()));
    }

    public void reverse() {
        change(LinkChange.newBuilder().setReverse(TopicNames.newBuilder().addTopics(topic)));
    }

    /// Returns the role of the link's current controller.
    public Role controllerRole() {
        return Role.LinkController.of(
                store.controllerRole().term(), store.image().links().link("old"));
    }

    public LinkedTopic linked() {
        return store.image().links().topic(topic);
    }

    public int leaderEpoch() {
        return store.image().partition(topic, 0).leaderEpoch();
    }
}

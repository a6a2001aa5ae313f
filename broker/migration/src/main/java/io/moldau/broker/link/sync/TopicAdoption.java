package io.moldau.broker.link.sync;

import io.moldau.broker.link.common.LinkContext;
import io.moldau.broker.link.common.LinkException;
import io.moldau.broker.link.peer.PeerClient;
import io.moldau.metadata.link.Links;
import io.moldau.proto.link.AdoptTopics;
import io.moldau.proto.link.DescribeRequest;
import io.moldau.proto.link.Link;
import io.moldau.proto.link.LinkRequest;
import io.moldau.proto.link.LinkedTopic;
import io.moldau.proto.link.PairChange;
import java.util.stream.Collectors;
import java.util.stream.Gatherers;
import org.jspecify.annotations.NullMarked;

/// Finds the counterparts of the topics that a former primary has created. The peer has copied
/// them, and still knows from which topic IDs.
@NullMarked
public final class TopicAdoption {
    private static final int TOPICS_PER_COMMAND = 1_000;

    private TopicAdoption() {}

    /// A topic that has no source afterwards does not exist in the peer.
    public static void run(LinkContext link, Link current, PeerClient peer) throws LinkException {
        var unadopted =
                link.topics().stream()
                        .filter(topic -> Links.isCopy(topic) && topic.getSourceTopicId().isEmpty())
                        .map(LinkedTopic::getTopicId)
                        .collect(Collectors.toSet());
        if (unadopted.isEmpty()) {
            return;
        }
        var describe =
                LinkRequest.newBuilder()
                        .setLink(link.name())
                        .setDescribe(DescribeRequest.getDefaultInstance());
        var parts =
                peer.send(describe).getTopicsList().stream()
                        .filter(topic -> unadopted.contains(topic.getSourceTopicId()))
                        .gather(Gatherers.windowFixed(TOPICS_PER_COMMAND))
                        .toList();
        for (var part : parts) {
            var adopt = AdoptTopics.newBuilder();
            part.forEach(
                    topic -> adopt.putSourceTopicIds(topic.getSourceTopicId(), topic.getTopicId()));
            link.apply(current, PairChange.newBuilder().setAdoptTopics(adopt));
        }
    }
}

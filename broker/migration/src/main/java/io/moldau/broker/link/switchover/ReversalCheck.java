package io.moldau.broker.link.switchover;

import static io.moldau.broker.text.NameLists.summary;

import io.moldau.broker.link.client.SourceConfig;
import io.moldau.broker.link.common.LinkContext;
import io.moldau.broker.link.common.LinkException;
import io.moldau.broker.link.source.GroupList;
import io.moldau.broker.link.source.SourceCluster;
import io.moldau.broker.link.state.PairStateCopy;
import io.moldau.proto.link.DescribeRequest;
import io.moldau.proto.link.Link;
import io.moldau.proto.link.LinkRequest;
import io.moldau.proto.link.LinkedTopic;
import io.moldau.proto.link.PeerRequest;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/// Checks in the primary that it could copy from its standby, so that a switchover does not leave
/// the new primary without one.
@NullMarked
record ReversalCheck(LinkContext link) {
    void run(Link current) throws LinkException {
        var settings = current.getSettings();
        try (var standby = new SourceCluster(new SourceConfig(link.name(), settings))) {
            // Unlike the admin client, this fails at once if the standby is unreachable.
            standby.peer().call(link, PeerRequest.newBuilder());
            checkTopics(standby);
            var gaps = GroupList.read(standby).gaps();
            if (!gaps.isEmpty()) {
                throw new LinkException(gaps.getFirst().reason());
            }
            PairStateCopy.checkReadable(link, standby.peer());
        } catch (LinkException e) {
            throw new LinkException(
                    "as a standby, it could not copy from %s (%s). Correct the permissions, or its address and credentials with 'moldau link resume %s --from … --source-config …' in the primary"
                            .formatted(
                                    settings.getBootstrapServers(), e.getMessage(), link.name()));
        }
    }

    /// The link's description also has the topics that the user may not describe.
    private void checkTopics(SourceCluster standby) throws LinkException {
        var describe =
                LinkRequest.newBuilder()
                        .setLink(link.name())
                        .setDescribe(DescribeRequest.getDefaultInstance());
        List<String> names =
                standby.peer().send(describe).getTopicsList().stream()
                        .map(LinkedTopic::getName)
                        .toList();
        var denied = standby.unreadableTopics(names);
        if (!denied.isEmpty()) {
            throw new LinkException(
                    "its user needs the operations Read and DescribeConfigs on " + summary(denied));
        }
    }
}

package io.moldau.metadata.decision;

import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.Outcome;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;

/// The result of applying a command: the resulting image and the outcome. If the command was
/// rejected, the image is the original instance.
public record Decision(ClusterImage image, Outcome outcome) {
    private static final Outcome DONE = new Outcome.Done();

    public static Decision done(ClusterImage after) {
        return new Decision(after, DONE);
    }

    public static Decision accepted(ClusterImage after, Outcome.Accepted outcome) {
        return new Decision(after, outcome);
    }

    public static Decision rejected(ClusterImage image, Errors error, String message) {
        return new Decision(image, new Outcome.Rejected(error, message));
    }

    public static Decision unknownTopic(Uuid topicId, ClusterImage image) {
        return rejected(
                image, Errors.UNKNOWN_TOPIC_ID, "No topic has the id %s.".formatted(topicId));
    }
}

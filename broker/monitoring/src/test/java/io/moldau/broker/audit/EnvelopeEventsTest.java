package io.moldau.broker.audit;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.moldau.broker.api.TestConnection;
import io.moldau.metadata.ClusterImage;
import io.moldau.proto.backup.BackupCall;
import io.moldau.proto.balancer.BalancerRequest;
import io.moldau.proto.link.LinkRequest;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.apache.kafka.common.message.EnvelopeRequestData;
import org.apache.kafka.common.message.EnvelopeResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.junit.jupiter.api.Test;

class EnvelopeEventsTest {
    private static final List<String> EXEMPT =
            List.of(
                    // Secrets.
                    "create.settings.client_config",
                    "alter.connection.client_config",
                    "create.standby.client_config",
                    "peer.join.client_config",
                    // The node sets this from the request's own field.
                    "create.settings.allows_weaker_protection",
                    // Only the address and the client settings are used.
                    "create.standby.topics",
                    "create.standby.throttle_bytes",
                    "create.standby.skip_acls",
                    "create.standby.skip_quotas",
                    "create.standby.skip_offsets",
                    "create.standby.allows_weaker_protection",
                    // Not a choice of the operator.
                    "peer.join.state_serial",
                    // A link's other settings cannot be altered.
                    "alter.connection.allows_weaker_protection",
                    "alter.connection.topics",
                    "alter.connection.throttle_bytes",
                    "alter.connection.skip_acls",
                    "alter.connection.skip_quotas",
                    "alter.connection.skip_offsets",
                    // Only nodes of version 0.5.0 read it. Others read leave_source_open.
                    "promote.fence_source",
                    // Reported by the other cluster, not chosen by an operator.
                    "peer.join.early_producer_id_end",
                    // A report, which changes nothing but the console's page.
                    "save_comparison");

    private final List<String> omitted = new ArrayList<>();

    @Test
    void everyFieldOfAnAuditedRequestChangesItsEvent() {
        Stream.<Message>of(
                        BackupCall.getDefaultInstance(),
                        BalancerRequest.getDefaultInstance(),
                        LinkRequest.getDefaultInstance())
                .forEach(request -> findOmitted(request, "", UnaryOperator.identity()));

        assertThat(omitted).isEmpty();
    }

    /// @param toRequest embeds a message of the type of `empty` in its request
    private void findOmitted(Message empty, String prefix, UnaryOperator<Message> toRequest) {
        for (var field : empty.getDescriptorForType().getFields()) {
            var path = prefix + field.getName();
            if (EXEMPT.contains(path)) {
                continue;
            }
            if (field.getJavaType() == FieldDescriptor.JavaType.MESSAGE && !field.isRepeated()) {
                findOmitted(
                        (Message) empty.getField(field),
                        path + ".",
                        part -> toRequest.apply(empty.toBuilder().setField(field, part).build()));
                continue;
            }
            var unset = empty.toBuilder().setField(field, empty.getField(field)).build();
            var events = eventsOf(toRequest.apply(withValue(empty, field)));
            if (!events.isEmpty() && events.equals(eventsOf(toRequest.apply(unset)))) {
                omitted.add(path);
            }
        }
    }

    private static Message withValue(Message message, FieldDescriptor field) {
        var builder = message.toBuilder();
        Object value =
                switch (field.getJavaType()) {
                    case INT -> 1;
                    case LONG -> 1L;
                    case FLOAT -> 1f;
                    case DOUBLE -> 1d;
                    case BOOLEAN -> true;
                    case STRING -> "x";
                    case BYTE_STRING -> ByteString.copyFromUtf8("x");
                    case ENUM -> field.getEnumType().getValues().getLast();
                    case MESSAGE -> builder.newBuilderForField(field).build();
                };
        return (field.isRepeated()
                        ? builder.addRepeatedField(field, value)
                        : builder.setField(field, value))
                .build();
    }

    /// Returns the events of a success; none if the request is not audited.
    private static List<String> eventsOf(Message request) {
        var pending =
                new EnvelopeEvents(ClusterImage::empty)
                        .begin(
                                new TestConnection().context(ApiKeys.ENVELOPE, 0),
                                new EnvelopeRequestData()
                                        .setRequestData(ByteBuffer.wrap(request.toByteArray())));
        if (pending == null) {
            return List.of();
        }
        return pending
                .events()
                .apply(new EnvelopeResponseData().setResponseData(ByteBuffer.allocate(0)))
                .stream()
                .map(event ->
                        pending.request() + event.fields() + event.details() + event.entries())
                .toList();
    }
}

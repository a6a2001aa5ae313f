package io.moldau.broker.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.protocol.types.RawTaggedField;
import org.jspecify.annotations.NullMarked;

/// Which clients a cluster of a pair serves while it is not the primary, and how it tells them so.
/// The client ID only routes a client; it grants no permission.
@NullMarked
public final class StandbyAccess {
    /// The beginning of the client IDs of the commands, the console and the links.
    public static final String CLIENT_ID_PREFIX = "moldau-";

    /// Kafka's tools that do not use the default ID of the admin client.
    private static final Set<String> TOOLS =
            Set.of("GetOffsetShell", "log-dirs-tool", "reassign-partitions-tool");

    /// A tagged field of ApiVersions that Kafka does not define. Other clients ignore it.
    private static final int REFUSAL_TAG = 10_000;

    private StandbyAccess() {}

    public static boolean isAdministrator(String clientId) {
        return clientId.startsWith(CLIENT_ID_PREFIX)
                || clientId.startsWith("adminclient-")
                || TOOLS.contains(clientId);
    }

    /// Returns true for the default ID of a Java consumer without a group, which cannot write.
    public static boolean isReader(String clientId) {
        return clientId.startsWith("consumer-null-");
    }

    /// @param response of a flexible version
    public static void addRefusal(ApiVersionsResponseData response, String message) {
        response.unknownTaggedFields()
                .add(new RawTaggedField(REFUSAL_TAG, message.getBytes(UTF_8)));
    }

    /// Returns why the cluster accepts no writes, if it is not the primary of its pair.
    public static Optional<String> refusalIn(ApiVersionsResponseData response) {
        return response.unknownTaggedFields().stream()
                .filter(field -> field.tag() == REFUSAL_TAG)
                .map(field -> new String(field.data(), UTF_8))
                .findFirst();
    }
}

package io.moldau.broker.telemetry;

import java.net.InetSocketAddress;
import org.apache.kafka.common.Uuid;

/// The identity and source address of a client that pushes metrics.
///
/// @param instanceId the client instance id, which distinguishes clients with the same client id
public record TelemetrySender(
        Uuid instanceId,
        String clientId,
        String softwareName,
        String softwareVersion,
        InetSocketAddress address) {

    /// The selectors that the `match` config of a subscription can use.
    enum Property {
        CLIENT_INSTANCE_ID,
        CLIENT_ID,
        CLIENT_SOFTWARE_NAME,
        CLIENT_SOFTWARE_VERSION,
        CLIENT_SOURCE_ADDRESS,
        CLIENT_SOURCE_PORT
    }

    String get(Property property) {
        return switch (property) {
            case CLIENT_INSTANCE_ID -> instanceId.toString();
            case CLIENT_ID -> clientId;
            case CLIENT_SOFTWARE_NAME -> softwareName;
            case CLIENT_SOFTWARE_VERSION -> softwareVersion;
            case CLIENT_SOURCE_ADDRESS -> address.getAddress().getHostAddress();
            case CLIENT_SOURCE_PORT -> Integer.toString(address.getPort());
        };
    }

    /// Returns the address and port in the format of `moldau clients`.
    String source() {
        return get(Property.CLIENT_SOURCE_ADDRESS) + ":" + get(Property.CLIENT_SOURCE_PORT);
    }
}

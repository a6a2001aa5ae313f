package io.moldau.broker.config.definition;

import static io.moldau.broker.config.definition.Setting.ofBoolean;
import static io.moldau.broker.config.definition.Setting.ofInt;
import static io.moldau.broker.config.definition.Setting.optionalString;

import java.util.List;
import org.apache.kafka.common.config.ConfigDef.Range;
import org.jspecify.annotations.NullMarked;

/// Defines the port on which clients produce over HTTP.
@NullMarked
public final class HttpProduceSettings {
    public static final int PORT = 8082;

    public static final Setting LISTEN =
            optionalString(
                            "http.produce.listen",
                            "Serves the produce requests of Confluent's REST Proxy at this HOST:PORT, such as 127.0.0.1:8082. An address other than loopback needs a cluster with authentication and http.produce.tls, or http.produce.remote.insecure.")
                    .withValidator(ClusterSettingParser.ADDRESS_OR_NONE);
    public static final Setting TLS =
            ofBoolean(
                    "http.produce.tls",
                    false,
                    "Serves http.produce.listen over HTTPS, with the listener's TLS settings that admin.tls would use.");
    public static final Setting REMOTE_INSECURE =
            ofBoolean(
                    "http.produce.remote.insecure",
                    false,
                    "Serves http.produce.listen to other machines, such as a container's host, without TLS. In a cluster without authentication, whoever reaches the port can then produce to all topics; otherwise the login is still required. It changes the default of http.produce.listen to port 8082 on all interfaces.");
    public static final Setting MAX_BODY_BYTES =
            ofInt(
                            "http.produce.max.body.bytes",
                            4 << 20,
                            "The largest body of a request to http.produce.listen. A request holds about six times its size of the heap.")
                    .withValidator(Range.between(1 << 10, 16 << 20));

    public static final List<Setting> ALL = List.of(LISTEN, TLS, REMOTE_INSECURE, MAX_BODY_BYTES);

    private HttpProduceSettings() {}
}

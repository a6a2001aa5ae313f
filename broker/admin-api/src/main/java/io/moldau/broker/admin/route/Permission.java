package io.moldau.broker.admin.route;

import io.moldau.broker.admin.json.JsonType;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.resource.ResourceType;

/// What a user needs in order to call an [ApiRoute].
public sealed interface Permission {
    /// Returns the permission as a phrase for the documentation.
    String description();

    /// The route needs no authentication.
    record None() implements Permission {
        @Override
        public String description() {
            return "None";
        }
    }

    /// An ACL operation that is authorized before the handler runs.
    ///
    /// @param parameter the field of the request that names the resource; unused for the cluster
    /// @param request the corresponding Kafka request, which a denial is recorded under
    record Operation(
            AclOperation operation, ResourceType resourceType, String parameter, ApiKeys request)
            implements Permission {
        @Override
        public String description() {
            return "%s on the %s"
                    .formatted(operation, JsonType.nameOf(resourceType).replace('_', ' '));
        }
    }

    /// The handler authorizes the request, or omits what the user may not see.
    record ByHandler(String description) implements Permission {}

    static Permission onCluster(AclOperation operation, ApiKeys request) {
        return new Operation(operation, ResourceType.CLUSTER, "", request);
    }

    static Permission onTopic(AclOperation operation, ApiKeys request) {
        return new Operation(operation, ResourceType.TOPIC, "topic", request);
    }

    static Permission onGroup(AclOperation operation, ApiKeys request) {
        return new Operation(operation, ResourceType.GROUP, "group", request);
    }
}

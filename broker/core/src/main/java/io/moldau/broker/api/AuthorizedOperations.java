package io.moldau.broker.api;

import java.util.Arrays;
import org.apache.kafka.common.acl.AclOperation;

/// The authorized-operations bit fields of responses: bit n is the ACL operation with code n
/// (KIP-430). These are the values without an authorizer, so every operation that applies to the
/// resource type is set.
public final class AuthorizedOperations {
    /// The schema's value for a field that the client did not request.
    public static final int NOT_REQUESTED = Integer.MIN_VALUE;

    public static final int CLUSTER =
            bits(
                    AclOperation.CREATE,
                    AclOperation.ALTER,
                    AclOperation.DESCRIBE,
                    AclOperation.CLUSTER_ACTION,
                    AclOperation.DESCRIBE_CONFIGS,
                    AclOperation.ALTER_CONFIGS,
                    AclOperation.IDEMPOTENT_WRITE);

    public static final int TOPIC =
            bits(
                    AclOperation.READ,
                    AclOperation.WRITE,
                    AclOperation.CREATE,
                    AclOperation.DELETE,
                    AclOperation.ALTER,
                    AclOperation.DESCRIBE,
                    AclOperation.DESCRIBE_CONFIGS,
                    AclOperation.ALTER_CONFIGS);

    public static final int GROUP =
            bits(
                    AclOperation.READ,
                    AclOperation.DELETE,
                    AclOperation.DESCRIBE,
                    AclOperation.DESCRIBE_CONFIGS,
                    AclOperation.ALTER_CONFIGS);

    private AuthorizedOperations() {}

    private static int bits(AclOperation... operations) {
        return Arrays.stream(operations).mapToInt(operation -> 1 << operation.code()).sum();
    }
}

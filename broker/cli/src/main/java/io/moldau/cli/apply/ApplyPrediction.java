package io.moldau.cli.apply;

import io.moldau.broker.acl.AclValidation;
import io.moldau.cli.common.Lookups;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.DescribeClusterOptions;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.errors.SecurityDisabledException;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/// Predicts the rejections for which the broker has no validation.
@NullMarked
final class ApplyPrediction {
    private final Admin admin;

    /// The topics that would be created, by their names with `_` for each `.`.
    private final Map<String, String> created = new HashMap<>();

    private @Nullable Boolean mayAlterCluster;
    private @Nullable Boolean hasAuthorizer;

    ApplyPrediction(Admin admin) {
        this.admin = admin;
    }

    /// Returns why the cluster would reject the operation.
    Optional<String> problemOf(Operation operation)
            throws ExecutionException, InterruptedException {
        return switch (operation) {
            case Operation.CreateTopic(var topic) -> collision(topic.name());
            case Operation.CreateAcl(var acl) ->
                    hasAuthorizer()
                            ? denial().or(() -> AclValidation.problem(acl))
                            : Optional.of("The cluster has no authorizer, so it stores no ACLs.");
            case Operation.DeleteAcl _, Operation.SetPassword _, Operation.DeletePassword _ ->
                    denial();
            default -> Optional.empty();
        };
    }

    private Optional<String> collision(String topic) {
        return Optional.ofNullable(created.putIfAbsent(topic.replace('.', '_'), topic))
                .map(
                        "It collides with the topic %s of the files, because '.' and '_' are equal in metric names."
                                ::formatted);
    }

    private boolean hasAuthorizer() throws ExecutionException, InterruptedException {
        if (hasAuthorizer == null) {
            var acls = admin.describeAcls(AclBindingFilter.ANY).values();
            hasAuthorizer = Lookups.find(acls, SecurityDisabledException.class).isPresent();
        }
        return hasAuthorizer;
    }

    private Optional<String> denial() throws ExecutionException, InterruptedException {
        if (mayAlterCluster == null) {
            var options = new DescribeClusterOptions().includeAuthorizedOperations(true);
            var operations = admin.describeCluster(options).authorizedOperations().get();
            mayAlterCluster = operations == null || operations.contains(AclOperation.ALTER);
        }
        return mayAlterCluster
                ? Optional.empty()
                : Optional.of("It needs the operation Alter on the cluster.");
    }
}

package io.moldau.cli.admin;

import io.moldau.broker.acl.AclValidation;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.DescribeClusterOptions;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.errors.ClusterAuthorizationException;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.errors.InvalidTopicException;
import org.jspecify.annotations.NullMarked;

/// Predicts the rejections for which the broker has no validation. Each method fails as the real
/// request would.
@NullMarked
final class ApplyPrediction {
    /// The topics that would be created, by their names with `_` for each `.`.
    private final Map<String, String> created = new HashMap<>();

    void checkName(String topic) throws ExecutionException {
        var other = created.putIfAbsent(topic.replace('.', '_'), topic);
        if (other != null && !other.equals(topic)) {
            throw new ExecutionException(
                    new InvalidTopicException(
                            "It collides with the file's topic %s, because '.' and '_' are equal in metric names."
                                    .formatted(other)));
        }
    }

    static void checkAcls(Admin admin, List<AclBinding> added, List<AclBinding> removed)
            throws ExecutionException, InterruptedException {
        if (!added.isEmpty() || !removed.isEmpty()) {
            checkAlter(admin);
        }
        var problem =
                added.stream().flatMap(acl -> AclValidation.problem(acl).stream()).findFirst();
        if (problem.isPresent()) {
            throw new ExecutionException(new InvalidRequestException(problem.get()));
        }
    }

    static void checkAlter(Admin admin) throws ExecutionException, InterruptedException {
        var options = new DescribeClusterOptions().includeAuthorizedOperations(true);
        var operations = admin.describeCluster(options).authorizedOperations().get();
        if (operations != null && !operations.contains(AclOperation.ALTER)) {
            throw new ExecutionException(
                    new ClusterAuthorizationException(
                            "It needs the operation Alter on the cluster."));
        }
    }
}

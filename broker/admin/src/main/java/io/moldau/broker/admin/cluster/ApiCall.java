package io.moldau.broker.admin.cluster;

import io.moldau.broker.acl.Resource;
import io.moldau.broker.admin.json.JsonType;
import io.moldau.broker.admin.model.Empty;
import io.moldau.broker.admin.route.ApiException;
import io.moldau.broker.admin.route.NameFilter;
import io.moldau.broker.admin.route.Permission;
import io.moldau.broker.api.authz.ClientPermissions;
import io.moldau.broker.http.ExchangeMemory;
import io.moldau.metadata.ClusterImage;
import io.moldau.metadata.MetadataCommand;
import io.moldau.metadata.Outcome;
import io.moldau.metadata.PartitionImage;
import io.moldau.metadata.TopicImage;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.resource.ResourceType;
import org.jspecify.annotations.Nullable;

/// One request of the admin API: its user, and the metadata as of its start. All methods block, and
/// throw [ApiException].
public final class ApiCall implements NameFilter {
    private final Caller caller;
    private final NodeClient cluster;
    private final ClusterImage image;
    private final @Nullable ExchangeMemory memory;

    /// Shared by all lists of the request, so that it waits for a failing plug-in only once.
    private @Nullable ClientPermissions listPermissions;

    private Waiter waiter = (wait, _) -> wait.run();

    /// Runs a wait that may last as long as a quota requires.
    public interface Waiter {
        /// @param mayReject false if the request has an effect that the caller must learn of
        void await(Runnable wait, boolean mayReject);
    }

    public ApiCall(Caller caller, NodeClient cluster, ClusterImage image) {
        this(caller, cluster, image, null);
    }

    public ApiCall(
            Caller caller,
            NodeClient cluster,
            ClusterImage image,
            @Nullable ExchangeMemory memory) {
        this.memory = memory;
        this.caller = caller;
        this.cluster = cluster;
        this.image = image;
    }

    public Caller caller() {
        return caller;
    }

    /// Returns null if the call only checks permissions.
    public @Nullable ExchangeMemory memory() {
        return memory;
    }

    public NodeClient cluster() {
        return cluster;
    }

    public ClusterImage image() {
        return image;
    }

    /// Whether the caller was a stored user at the start of the call, and is none now. The client
    /// decides how long its body takes, and a read can wait for a permit or a quota.
    public boolean isUserRemoved() {
        var name = caller.principal().getName();
        return image.user(name) != null && cluster.image().user(name) == null;
    }

    /// Throws unless the user may perform the operation.
    ///
    /// @param key the corresponding Kafka request
    public void authorize(AclOperation operation, Resource resource, ApiKeys key) {
        authorize(operation, resource, key, key.name);
    }

    /// Authorizes a change that has its own name in the audit log.
    public void authorize(
            AclOperation operation, Resource resource, ApiKeys key, String auditName) {
        if (!cluster.permissions(caller, key, auditName).authorize(operation, resource)) {
            var target =
                    resource.equals(Resource.CLUSTER)
                            ? "the cluster"
                            : JsonType.nameOf(resource.type()).replace('_', ' ')
                                    + " "
                                    + resource.name();
            throw ApiException.of(
                    resource.error(),
                    "%s is not authorized for %s on %s."
                            .formatted(caller.principalName(), operation, target));
        }
    }

    /// Throws unless the user has the permission of a route.
    ///
    /// @param parameters the request's parameters by name
    public void authorize(Permission permission, UnaryOperator<String> parameters) {
        if (permission
                instanceof Permission.Operation(var operation, var type, var parameter, var key)) {
            var resource =
                    type == ResourceType.CLUSTER
                            ? Resource.CLUSTER
                            : new Resource(type, parameters.apply(parameter));
            authorize(operation, resource, key);
        }
    }

    @Override
    public synchronized Set<String> permitted(
            AclOperation operation, ResourceType type, Collection<String> names) {
        return listPermissions().filter(operation, type, names);
    }

    /// Whether the user may perform the operation on any resource of the type.
    public synchronized boolean permitsAny(AclOperation operation, ResourceType type) {
        return listPermissions().allowsAny(operation, type);
    }

    private ClientPermissions listPermissions() {
        if (listPermissions == null) {
            listPermissions = cluster.permissions(caller, ApiKeys.METADATA, ApiKeys.METADATA.name);
        }
        return listPermissions;
    }

    public TopicImage topic(String name) {
        var topic = image.topic(name);
        if (topic == null) {
            throw ApiException.of(
                    Errors.UNKNOWN_TOPIC_OR_PARTITION, "There is no topic %s.".formatted(name));
        }
        return topic;
    }

    public List<TopicPartition> partitions(String topic) {
        return IntStream.range(0, topic(topic).partitions().size())
                .mapToObj(index -> new TopicPartition(topic, index))
                .toList();
    }

    /// Returns the current leader of a partition.
    public int leader(String topic, int partition) {
        var state = cluster.image().partition(topic, partition);
        if (state == null) {
            throw ApiException.of(
                    Errors.UNKNOWN_TOPIC_OR_PARTITION,
                    "Topic %s has no partition %s.".formatted(topic, partition));
        }
        if (state.leader() == PartitionImage.NO_LEADER) {
            throw ApiException.of(
                    Errors.LEADER_NOT_AVAILABLE,
                    "Partition %s of topic %s has no leader.".formatted(partition, topic));
        }
        return state.leader();
    }

    /// Sends a Kafka request to this node as the user.
    public <S extends ApiMessage> S send(ApiMessage request, int version, Class<S> response) {
        return send(cluster.localNodeId(), request, version, response);
    }

    public <S extends ApiMessage> S send(
            int nodeId, ApiMessage request, int version, Class<S> response) {
        var sent = sendAsync(nodeId, request, version, response);
        if (request instanceof ProduceRequestData) { // The leader delays it for the user's quota.
            waiter.await(() -> NodeResults.await(sent), false);
        }
        var result = NodeResults.await(sent);
        if (result instanceof FetchResponseData fetch && fetch.throttleTimeMs() > 0) {
            waiter.await(
                    () -> NodeResults.await(LocalRequests.delay(fetch.throttleTimeMs())), true);
        }
        return result;
    }

    /// Returns the previous one.
    public Waiter setWaiter(Waiter next) {
        var previous = waiter;
        waiter = next;
        return previous;
    }

    public <S extends ApiMessage> CompletableFuture<S> sendAsync(
            int nodeId, ApiMessage request, int version, Class<S> response) {
        return cluster.send(nodeId, caller, request, (short) version).thenApply(response::cast);
    }

    /// Submits a command for which Kafka has no request. The caller must have authorized it.
    ///
    /// @param request its name in the audit log
    public void submit(
            String request, Resource resource, Map<String, ?> details, MetadataCommand command) {
        var outcome = cluster.submit(command);
        cluster.auditor().onChange(caller.actor(), request, resource, details, outcome);
        if (NodeResults.await(outcome) instanceof Outcome.Rejected(var error, var message)) {
            throw ApiException.of(error, message);
        }
    }

    public <A, R> R query(int nodeId, NodeQuery<A, R> query, A argument) {
        return NodeResults.await(cluster.query(nodeId, query, argument));
    }

    /// Sends a query to all nodes.
    public <R> NodeResults<R> queryAll(NodeQuery<Empty, R> query) {
        return cluster.queryAll(image.nodes().keySet(), query, new Empty());
    }
}

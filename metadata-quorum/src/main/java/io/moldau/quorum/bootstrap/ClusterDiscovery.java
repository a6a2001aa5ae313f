package io.moldau.quorum.bootstrap;

import io.moldau.env.HostPort;
import io.moldau.quorum.bootstrap.DiscoveryResponse.Formed;
import io.moldau.quorum.bootstrap.DiscoveryResponse.Waiting;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.apache.kafka.common.Uuid;

/// The cluster discovery of one node, as a pure state machine: it takes discovery responses and
/// returns a result.
///
/// A node repeatedly polls every configured address. If any response comes from a member of a
/// cluster, the node joins that cluster. Otherwise a cluster is bootstrapped once *all* listed
/// nodes have responded to each other: every node then sees the same set of directory ids, and the
/// node with the smallest id bootstraps the cluster. No node acts on a set that the others have not
/// confirmed, so one list never produces two clusters, regardless of the start order, and no node
/// has to be configured as the first.
///
/// Nodes are identified by their directory ids, and recognize themselves in the same way, so the
/// spelling of an address does not matter.
///
/// A broker-only node waits for a cluster and joins it; the other nodes exclude it from the set.
/// With a partial list ([BootstrapRules#partialList]) the set also includes the nodes that the
/// listed nodes list, transitively, so overlapping lists agree on one set.
///
/// With [BootstrapRules#initialNodes], the set is fixed. Every other node is excluded from it
/// whether or not it responds, so a node that was thought lost cannot bootstrap a second cluster.
public final class ClusterDiscovery {
    /// The maximum number of initial voters. Further nodes are observers until they are needed as
    /// voters.
    public static final int VOTERS_MAX = 3;

    private static final Pattern NUMBERED_NAME =
            Pattern.compile("([a-z][a-z0-9-]*?)([0-9]+)(\\..+)");

    private static final Comparator<HostPort> BY_NAME =
            Comparator.comparing(HostPort::host).thenComparingInt(HostPort::port);

    private final Self self;
    private final List<HostPort> configured;
    private final BootstrapRules rules;

    /// The configured addresses, followed by those learned from other nodes' partial lists.
    private List<HostPort> addresses;

    private final Map<HostPort, DiscoveryResponse> responses = new LinkedHashMap<>();
    private final Map<HostPort, String> unreachable = new LinkedHashMap<>();
    private Optional<HostPort> contactedAs = Optional.empty();

    /// The node that runs the discovery.
    ///
    /// @param nodeId empty to have one assigned
    /// @param clusterId the configured cluster id; empty to accept any
    /// @param address the configured advertised address, if any
    /// @param newClusterId the cluster id to use if this node bootstraps the cluster
    public record Self(
            Uuid directoryId,
            OptionalInt nodeId,
            Optional<String> clusterId,
            Optional<HostPort> address,
            String newClusterId) {}

    /// @param addresses the configured addresses, which may include this node's own
    public ClusterDiscovery(Self self, List<HostPort> addresses, BootstrapRules rules) {
        this.self = self;
        this.configured = List.copyOf(addresses);
        this.rules = rules;
        this.addresses = configured;
        updateAddresses();
    }

    /// Returns the addresses to poll. They may change with every response.
    public List<HostPort> addresses() {
        return addresses;
    }

    /// Computed from the current responses only, so an address is dropped when the node that listed
    /// it restarts with a corrected list.
    private void updateAddresses() {
        var all = new ArrayList<>(configured);
        for (int i = 0; rules.partialList() && i < all.size(); i++) {
            var response = responses.get(all.get(i));
            if (response != null && response.state() instanceof Waiting(_, var theirs, _)) {
                theirs.stream().filter(address -> !all.contains(address)).forEach(all::add);
            }
        }
        addresses = List.copyOf(all);
        responses.keySet().retainAll(addresses);
        unreachable.keySet().retainAll(addresses);
        addresses.stream()
                .filter(address -> !responses.containsKey(address))
                .forEach(address -> unreachable.putIfAbsent(address, "not contacted yet"));
    }

    /// Handles the response of the node at `at`.
    public DiscoveryResult onResponse(HostPort at, DiscoveryResponse response) {
        if (response.directoryId().equals(self.directoryId())
                && self.address().filter(own -> areSiblings(at.host(), own.host())).isPresent()) {
            return onNoResponse(at, "DNS has this node's IP address for it");
        }
        unreachable.remove(at);
        responses.put(at, response);
        updateAddresses();
        return result();
    }

    /// Returns true for the names of two numbered nodes of one domain, such as `pod-1.nodes` and
    /// `pod-3.nodes.default.svc`. If the first leads to the second, that has taken over an IP
    /// address which DNS still caches.
    private static boolean areSiblings(String listed, String own) {
        var first = NUMBERED_NAME.matcher(listed);
        var second = NUMBERED_NAME.matcher(own);
        return first.matches()
                && second.matches()
                && first.group(1).equals(second.group(1))
                && !first.group(2).equals(second.group(2))
                && (second.group(3) + ".").startsWith(first.group(3) + ".");
    }

    /// Handles a failed request to `at`, and discards the previous response from that address.
    ///
    /// @param reason a short description of the failure
    public DiscoveryResult onNoResponse(HostPort at, String reason) {
        responses.remove(at);
        unreachable.put(at, reason);
        updateAddresses();
        return result();
    }

    /// Records the address that another node used to reach this one.
    public void onContacted(HostPort name) {
        contactedAs = Optional.of(name);
    }

    /// Returns this node's discovery response while it has no cluster.
    public DiscoveryResponse discoveryResponse() {
        return new DiscoveryResponse(
                self.directoryId(),
                self.nodeId(),
                self.clusterId(),
                ownAddress(),
                new Waiting(
                        hasAllResponses() && !onlyJoins() && !rules.rejoining() ? seen() : Set.of(),
                        configured,
                        onlyJoins()));
    }

    /// Returns the listed address that leads to this node, or else the configured address, or else
    /// the address that another node used.
    public Optional<HostPort> ownAddress() {
        return addresses.stream()
                .filter(this::isSelf)
                .findFirst()
                .or(self::address)
                .or(() -> contactedAs);
    }

    /// Returns the address that the node at `at` tells other nodes to connect to.
    public Optional<HostPort> advertisedBy(HostPort at) {
        return Optional.ofNullable(responses.get(at)).flatMap(DiscoveryResponse::address);
    }

    private boolean isSelf(HostPort address) {
        var response = responses.get(address);
        return response != null && response.directoryId().equals(self.directoryId());
    }

    private Set<Uuid> seen() {
        var seen =
                responses.values().stream()
                        .filter(node -> !onlyJoins(node))
                        .map(DiscoveryResponse::directoryId)
                        .collect(Collectors.toSet());
        seen.add(self.directoryId());
        return seen;
    }

    private boolean onlyJoins(DiscoveryResponse node) {
        return isExcluded(node.nodeId())
                || (node.state() instanceof Waiting(_, _, var brokerOnly) && brokerOnly);
    }

    private boolean onlyJoins() {
        return rules.brokerOnly() || isExcluded(self.nodeId());
    }

    private boolean isExcluded(OptionalInt nodeId) {
        return !rules.initialNodes().isEmpty()
                && nodeId.stream().noneMatch(rules.initialNodes()::contains);
    }

    private boolean hasAllResponses() {
        return rules.initialNodes().isEmpty()
                ? unreachable.isEmpty()
                : missingInitialNodes().isEmpty();
    }

    private Set<Integer> missingInitialNodes() {
        var missing = new TreeSet<>(rules.initialNodes());
        self.nodeId().ifPresent(missing::remove);
        responses.values().forEach(response -> response.nodeId().ifPresent(missing::remove));
        return missing;
    }

    private DiscoveryResult result() {
        return clusterIdMismatch()
                .or(this::separateClusters)
                .or(this::existingCluster)
                .or(this::duplicateNodeId)
                .orElseGet(() ->
                        hasAllResponses()
                                ? checkAgreement()
                                : new DiscoveryResult.Pending(describeUnreachable()));
    }

    /// Rejects the configuration if any two nodes, including this one, have different cluster ids.
    private Optional<DiscoveryResult> clusterIdMismatch() {
        var mine = self.clusterId();
        var owner = "this node";
        for (var response : responses.entrySet()) {
            var theirs = response.getValue().clusterId();
            if (mine.isPresent() && theirs.isPresent() && !mine.equals(theirs)) {
                return Optional.of(
                        new DiscoveryResult.Reject(
                                true,
                                ("%s belongs to cluster %s, but the node at %s belongs to cluster"
                                                + " %s: correct %s, or restart the node from the wrong cluster"
                                                + " with an empty data directory")
                                        .formatted(
                                                owner,
                                                mine.get(),
                                                response.getKey(),
                                                theirs.get(),
                                                rules.setting())));
            }
            if (mine.isEmpty() && theirs.isPresent()) {
                mine = theirs;
                owner = "the node at " + response.getKey();
            }
        }
        return Optional.empty();
    }

    /// Clusters that were bootstrapped separately can have the same configured cluster id.
    private Optional<DiscoveryResult> separateClusters() {
        var clusters = new LinkedHashMap<Set<Uuid>, HostPort>();
        responses.forEach((address, response) -> {
            if (response.state() instanceof Formed(var initialMembership, _, _)) {
                var ids = initialMembership.voters().stream().map(ClusterPeer::directoryId);
                clusters.putIfAbsent(ids.collect(Collectors.toSet()), address);
            }
        });
        return clusters.size() < 2
                ? Optional.empty()
                : Optional.of(
                        new DiscoveryResult.Reject(
                                true,
                                ("the nodes at %s belong to separately bootstrapped clusters with"
                                                + " the same id: list the nodes of only one of them in %s")
                                        .formatted(
                                                text(List.copyOf(clusters.values())),
                                                rules.setting())));
    }

    private Optional<DiscoveryResult> existingCluster() {
        for (var response : responses.entrySet()) {
            if (response.getValue().state()
                    instanceof Formed(var initialMembership, var members, _)) {
                var voter = initialMembership.voter(self.directoryId());
                boolean stillMember = members.isEmpty() || members.stream().anyMatch(this::isSelf);
                return Optional.of(
                        voter.isPresent() && stillMember
                                ? new DiscoveryResult.InitialVoter(initialMembership, voter.get())
                                : new DiscoveryResult.Join(
                                        initialMembership.clusterId(), response.getKey()));
            }
        }
        return Optional.empty();
    }

    private boolean isSelf(ClusterPeer member) {
        return member.directoryId().equals(self.directoryId());
    }

    /// Rejects the configuration if two nodes have the same node id.
    private Optional<DiscoveryResult> duplicateNodeId() {
        Map<Integer, Uuid> byNodeId = new HashMap<>();
        self.nodeId().ifPresent(id -> byNodeId.put(id, self.directoryId()));
        for (var response : responses.entrySet()) {
            var node = response.getValue();
            if (node.nodeId().isEmpty()) {
                continue;
            }
            int id = node.nodeId().getAsInt();
            var other = byNodeId.putIfAbsent(id, node.directoryId());
            if (other != null && !other.equals(node.directoryId())) {
                return Optional.of(
                        new DiscoveryResult.Reject(
                                false,
                                "node.id=%s is set on two nodes, one of them at %s: set a unique node.id on each node, or leave it unset"
                                        .formatted(id, response.getKey())));
            }
        }
        return Optional.empty();
    }

    /// Called when all required nodes have responded. Checks that every node sees the same set of
    /// nodes.
    private DiscoveryResult checkAgreement() {
        if (rules.rejoining()) {
            return new DiscoveryResult.Pending(
                    "this node waits for the recovered cluster, but none of %s belongs to it: start the recovered node, and add it to %s"
                            .formatted(text(addresses), rules.setting()));
        }
        if (rules.brokerOnly()) {
            return new DiscoveryResult.Pending(
                    ("process.roles=broker never bootstraps a cluster, and none of %s has"
                                    + " bootstrapped one yet: at least one of them needs the controller role")
                            .formatted(text(addresses)));
        }
        if (onlyJoins()) {
            return new DiscoveryResult.Pending(
                    "the nodes %s bootstrap the cluster"
                            .formatted(new TreeSet<>(rules.initialNodes())));
        }
        var seen = seen();
        if (rules.initialNodes().isEmpty() && seen.size() < rules.initialNodesMin()) {
            return new DiscoveryResult.Pending(
                    "%s lists %s voters, but its addresses lead to %s: give each voter its own address and the controller role"
                            .formatted(rules.setting(), rules.initialNodesMin(), seen.size()));
        }
        for (var response : responses.entrySet()) {
            var node = response.getValue();
            if (node.directoryId().equals(self.directoryId())
                    || onlyJoins(node)
                    || !(node.state() instanceof Waiting(var theirs, var theirAddresses, _))) {
                continue;
            }
            if (theirs.isEmpty()) {
                return new DiscoveryResult.Pending(
                        "the node at %s has not reached all of its configured addresses: %s"
                                .formatted(response.getKey(), text(theirAddresses)));
            }
            if (!theirs.equals(seen)) {
                return new DiscoveryResult.Pending(
                        "the node at %s lists %s and this node lists %s, which are not the same nodes: give all of them the same %s"
                                .formatted(
                                        response.getKey(),
                                        text(theirAddresses),
                                        text(configured),
                                        rules.setting()));
            }
        }
        var bootstrapNode = seen.stream().min(Comparator.naturalOrder()).orElseThrow();
        if (bootstrapNode.equals(self.directoryId()) && ownAddress().isEmpty()) {
            return new DiscoveryResult.Pending(
                    "this node does not know its own address: add it to " + rules.setting());
        }
        return bootstrapNode.equals(self.directoryId())
                ? new DiscoveryResult.CreateCluster(initialMembership(seen))
                : new DiscoveryResult.Pending(
                        "the node at %s bootstraps the cluster"
                                .formatted(addressOf(bootstrapNode)));
    }

    private HostPort addressOf(Uuid directoryId) {
        return responses.entrySet().stream()
                .filter(response -> response.getValue().directoryId().equals(directoryId))
                .map(Map.Entry::getKey)
                .findFirst()
                .orElseThrow();
    }

    private String describeUnreachable() {
        var details =
                unreachable.entrySet().stream()
                        .map(address -> "%s (%s)".formatted(address.getKey(), address.getValue()))
                        .collect(Collectors.joining(", ", "", remedy()));
        if (!rules.initialNodes().isEmpty()) {
            return "the nodes %s have not responded at any address in %s: %s"
                    .formatted(
                            missingInitialNodes(),
                            rules.setting(),
                            details.isEmpty() ? "add their addresses" : details);
        }
        return "%s of the %s addresses in %s %s not responded: %s"
                .formatted(
                        unreachable.size(),
                        addresses.size(),
                        rules.setting(),
                        unreachable.size() == 1 ? "has" : "have",
                        details);
    }

    private String remedy() {
        if (unreachable.values().stream().anyMatch(reason -> reason.contains("cluster.secret"))) {
            return "; give all nodes the same cluster.secret: a secured node that started alone admits no other until it is restarted with one";
        }
        boolean isRefusedElsewhere =
                unreachable.entrySet().stream()
                        .anyMatch(address ->
                                address.getValue().equals("connection refused")
                                        && !HostPort.isLoopback(address.getKey().host()));
        return isRefusedElsewhere
                ? "; a node that started alone may listen only on loopback: restart it with an address of its machine in cluster.listen"
                : "";
    }

    private static String text(List<HostPort> list) {
        return list.stream().map(HostPort::toString).collect(Collectors.joining(","));
    }

    private InitialMembership initialMembership(Set<Uuid> seen) {
        var all = assignNodeIds(seen);
        var clusterId =
                self.clusterId()
                        .or(() ->
                                responses.values().stream()
                                        .flatMap(response -> response.clusterId().stream())
                                        .findFirst())
                        .orElse(self.newClusterId());
        var voters =
                all.stream()
                        .sorted(Comparator.comparing(ClusterPeer::directoryId))
                        .limit(VOTERS_MAX)
                        .toList();
        return new InitialMembership(clusterId, voters);
    }

    /// Assigns node ids. A node keeps its configured id, and the others get the next free id in
    /// list order, or in address order if the list omits this node.
    private List<ClusterPeer> assignNodeIds(Set<Uuid> seen) {
        var taken = new HashSet<Integer>();
        self.nodeId().ifPresent(taken::add);
        responses.values().forEach(response -> response.nodeId().ifPresent(taken::add));
        var members = new ArrayList<ClusterPeer>();
        int next = 1;
        for (var node : inOrder(seen).entrySet()) {
            var configuredId = configuredNodeId(node.getKey());
            while (configuredId.isEmpty() && taken.contains(next)) {
                next++;
            }
            members.add(new ClusterPeer(configuredId.orElse(next), node.getKey(), node.getValue()));
            if (configuredId.isEmpty()) {
                next++;
            }
        }
        return members;
    }

    private OptionalInt configuredNodeId(Uuid directoryId) {
        return directoryId.equals(self.directoryId())
                ? self.nodeId()
                : responses.get(addressOf(directoryId)).nodeId();
    }

    private Map<Uuid, HostPort> inOrder(Set<Uuid> seen) {
        var order = new LinkedHashMap<Uuid, HostPort>();
        for (var address : addresses) {
            var response = responses.get(address);
            if (response != null && !onlyJoins(response)) {
                order.putIfAbsent(response.directoryId(), response.address().orElse(address));
            }
        }
        boolean selfIsListed = order.keySet().containsAll(seen);
        order.put(self.directoryId(), ownAddress().orElseThrow());
        if (selfIsListed) {
            return order;
        }
        var sorted = new LinkedHashMap<Uuid, HostPort>();
        order.entrySet().stream()
                .sorted(Map.Entry.comparingByValue(BY_NAME))
                .forEach(node -> sorted.put(node.getKey(), node.getValue()));
        return sorted;
    }
}

package io.moldau.quorum.bootstrap;

import io.moldau.peer.PeerAddress;
import io.moldau.quorum.bootstrap.Greeting.Formed;
import io.moldau.quorum.bootstrap.Greeting.Waiting;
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
/// With a partial list ([FoundingRules#partialList]) the set also includes the nodes that the
/// listed nodes list, transitively, so overlapping lists agree on one set.
public final class ClusterDiscovery {
    /// The maximum number of initial voters. Further nodes are observers until they are needed as
    /// voters.
    public static final int VOTERS_MAX = 3;

    private static final Comparator<PeerAddress> BY_NAME =
            Comparator.comparing(PeerAddress::host).thenComparingInt(PeerAddress::port);

    private final Self self;
    private final List<PeerAddress> configured;
    private final FoundingRules rules;

    /// The configured addresses, followed by those learned from other nodes' partial lists.
    private List<PeerAddress> named;

    private final Map<PeerAddress, Greeting> answers = new LinkedHashMap<>();
    private final Map<PeerAddress, String> silent = new LinkedHashMap<>();
    private Optional<PeerAddress> calledAs = Optional.empty();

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
            Optional<PeerAddress> address,
            String newClusterId) {}

    /// @param named the configured addresses, which may include this node's own
    public ClusterDiscovery(Self self, List<PeerAddress> named, FoundingRules rules) {
        this.self = self;
        this.configured = List.copyOf(named);
        this.rules = rules;
        this.named = configured;
        updateAddresses();
    }

    /// Returns the addresses to poll. They may change with every response.
    public List<PeerAddress> addresses() {
        return named;
    }

    /// Computed from the current responses only, so an address is dropped when the node that listed
    /// it restarts with a corrected list.
    private void updateAddresses() {
        var all = new ArrayList<>(configured);
        for (int i = 0; rules.partialList() && i < all.size(); i++) {
            var response = answers.get(all.get(i));
            if (response != null && response.standing() instanceof Waiting(_, var theirs, _)) {
                theirs.stream().filter(address -> !all.contains(address)).forEach(all::add);
            }
        }
        named = List.copyOf(all);
        answers.keySet().retainAll(named);
        silent.keySet().retainAll(named);
        named.stream()
                .filter(address -> !answers.containsKey(address))
                .forEach(address -> silent.putIfAbsent(address, "not contacted yet"));
    }

    /// Handles the response of the node at `at`.
    public Verdict answered(PeerAddress at, Greeting greeting) {
        silent.remove(at);
        answers.put(at, greeting);
        updateAddresses();
        return verdict();
    }

    /// Handles a failed request to `at`, and discards the previous response from that address.
    ///
    /// @param why a short description of the failure
    public Verdict unanswered(PeerAddress at, String why) {
        answers.remove(at);
        silent.put(at, why);
        updateAddresses();
        return verdict();
    }

    /// Records the address that another node used to reach this one.
    public void called(PeerAddress name) {
        calledAs = Optional.of(name);
    }

    /// Returns this node's discovery response while it has no cluster.
    public Greeting greeting() {
        return new Greeting(
                self.directoryId(),
                self.nodeId(),
                self.clusterId(),
                ownAddress(),
                new Waiting(
                        silent.isEmpty() && !rules.brokerOnly() ? seen() : Set.of(),
                        configured,
                        rules.brokerOnly()));
    }

    /// Returns the listed address that leads to this node, or else the configured address, or else
    /// the address that another node used.
    public Optional<PeerAddress> ownAddress() {
        return named.stream().filter(this::isSelf).findFirst().or(self::address).or(() -> calledAs);
    }

    private boolean isSelf(PeerAddress address) {
        var answer = answers.get(address);
        return answer != null && answer.directoryId().equals(self.directoryId());
    }

    private Set<Uuid> seen() {
        var seen =
                answers.values().stream()
                        .filter(node -> !isBrokerOnly(node))
                        .map(Greeting::directoryId)
                        .collect(Collectors.toSet());
        seen.add(self.directoryId());
        return seen;
    }

    private static boolean isBrokerOnly(Greeting node) {
        return node.standing() instanceof Waiting(_, _, var brokerOnly) && brokerOnly;
    }

    private Verdict verdict() {
        return stranger()
                .or(this::separateClusters)
                .or(this::cluster)
                .or(this::sameNumber)
                .orElseGet(() -> silent.isEmpty() ? complete() : new Verdict.KeepAsking(missing()));
    }

    /// Rejects the configuration if any two nodes, including this one, have different cluster ids.
    private Optional<Verdict> stranger() {
        var mine = self.clusterId();
        var where = "this node";
        for (var answer : answers.entrySet()) {
            var theirs = answer.getValue().clusterId();
            if (mine.isPresent() && theirs.isPresent() && !mine.equals(theirs)) {
                return Optional.of(
                        new Verdict.Refuse(
                                true,
                                ("%s belongs to cluster %s, but the node at %s belongs to cluster %s: correct %s, or restart the node from the wrong cluster with an empty data directory")
                                        .formatted(
                                                where,
                                                mine.get(),
                                                answer.getKey(),
                                                theirs.get(),
                                                rules.setting())));
            }
            if (mine.isEmpty() && theirs.isPresent()) {
                mine = theirs;
                where = "the node at " + answer.getKey();
            }
        }
        return Optional.empty();
    }

    /// Clusters that were bootstrapped separately can have the same configured cluster id.
    private Optional<Verdict> separateClusters() {
        var founders = new LinkedHashMap<Set<Uuid>, PeerAddress>();
        answers.forEach((address, response) -> {
            if (response.standing() instanceof Formed(var formation, _, _)) {
                var ids = formation.voters().stream().map(Peer::directoryId);
                founders.putIfAbsent(ids.collect(Collectors.toSet()), address);
            }
        });
        return founders.size() < 2
                ? Optional.empty()
                : Optional.of(
                        new Verdict.Refuse(
                                true,
                                ("the nodes at %s belong to separately bootstrapped clusters with the same id: list the nodes of only one of them in %s")
                                        .formatted(
                                                text(List.copyOf(founders.values())),
                                                rules.setting())));
    }

    private Optional<Verdict> cluster() {
        for (var answer : answers.entrySet()) {
            if (answer.getValue().standing() instanceof Formed(var formation, var members, _)) {
                var place = formation.voter(self.directoryId());
                boolean stillThere = members.isEmpty() || members.stream().anyMatch(this::isSelf);
                return Optional.of(
                        place.isPresent() && stillThere
                                ? new Verdict.Belong(formation, place.get())
                                : new Verdict.Join(formation.clusterId(), answer.getKey()));
            }
        }
        return Optional.empty();
    }

    private boolean isSelf(Peer member) {
        return member.directoryId().equals(self.directoryId());
    }

    /// Rejects the configuration if two nodes have the same node id.
    private Optional<Verdict> sameNumber() {
        Map<Integer, Uuid> byNumber = new HashMap<>();
        self.nodeId().ifPresent(id -> byNumber.put(id, self.directoryId()));
        for (var answer : answers.entrySet()) {
            var node = answer.getValue();
            if (node.nodeId().isEmpty()) {
                continue;
            }
            int id = node.nodeId().getAsInt();
            var other = byNumber.putIfAbsent(id, node.directoryId());
            if (other != null && !other.equals(node.directoryId())) {
                return Optional.of(
                        new Verdict.Refuse(
                                false,
                                "node.id=%s is set on two nodes, one of them at %s: set a unique node.id on each node, or leave it unset"
                                        .formatted(id, answer.getKey())));
            }
        }
        return Optional.empty();
    }

    /// Called when all addresses have responded. Checks that every node sees the same set of nodes.
    private Verdict complete() {
        if (rules.brokerOnly()) {
            return new Verdict.KeepAsking(
                    ("process.roles=broker never bootstraps a cluster, and none of %s has bootstrapped one yet: at least one of them needs the controller role")
                            .formatted(text(named)));
        }
        var seen = seen();
        if (seen.size() < rules.foundersMin()) {
            return new Verdict.KeepAsking(
                    "%s lists %s voters, but its addresses lead to %s: give each voter its own address and the controller role"
                            .formatted(rules.setting(), rules.foundersMin(), seen.size()));
        }
        for (var answer : answers.entrySet()) {
            var node = answer.getValue();
            if (node.directoryId().equals(self.directoryId())
                    || isBrokerOnly(node)
                    || !(node.standing() instanceof Waiting(var theirs, var theirNames, _))) {
                continue;
            }
            if (theirs.isEmpty()) {
                return new Verdict.KeepAsking(
                        "the node at %s has not reached all of its configured addresses: %s"
                                .formatted(answer.getKey(), text(theirNames)));
            }
            if (!theirs.equals(seen)) {
                return new Verdict.KeepAsking(
                        "the node at %s lists %s and this node lists %s, which are not the same nodes: give all of them the same %s"
                                .formatted(
                                        answer.getKey(),
                                        text(theirNames),
                                        text(configured),
                                        rules.setting()));
            }
        }
        var founder = seen.stream().min(Comparator.naturalOrder()).orElseThrow();
        if (founder.equals(self.directoryId()) && ownAddress().isEmpty()) {
            return new Verdict.KeepAsking(
                    "this node does not know its own address: add it to " + rules.setting());
        }
        return founder.equals(self.directoryId())
                ? new Verdict.Found(formation(seen))
                : new Verdict.KeepAsking(
                        "the node at %s bootstraps the cluster".formatted(addressOf(founder)));
    }

    private PeerAddress addressOf(Uuid directoryId) {
        return answers.entrySet().stream()
                .filter(answer -> answer.getValue().directoryId().equals(directoryId))
                .map(Map.Entry::getKey)
                .findFirst()
                .orElseThrow();
    }

    private String missing() {
        var who =
                silent.entrySet().stream()
                        .map(address -> "%s (%s)".formatted(address.getKey(), address.getValue()))
                        .collect(Collectors.joining(", "));
        return "%s of the %s addresses in %s %s not responded: %s"
                .formatted(
                        silent.size(),
                        named.size(),
                        rules.setting(),
                        silent.size() == 1 ? "has" : "have",
                        who);
    }

    private static String text(List<PeerAddress> addresses) {
        return addresses.stream().map(PeerAddress::toString).collect(Collectors.joining(","));
    }

    private Formation formation(Set<Uuid> seen) {
        var all = members(seen);
        var clusterId =
                self.clusterId()
                        .or(() ->
                                answers.values().stream()
                                        .flatMap(answer -> answer.clusterId().stream())
                                        .findFirst())
                        .orElse(self.newClusterId());
        var voters =
                all.stream()
                        .sorted(Comparator.comparing(Peer::directoryId))
                        .limit(VOTERS_MAX)
                        .toList();
        return new Formation(clusterId, voters);
    }

    /// Assigns node ids. A node keeps its configured id, and the others get the next free id in
    /// list order, or in address order if the list omits this node.
    private List<Peer> members(Set<Uuid> seen) {
        var taken = new HashSet<Integer>();
        self.nodeId().ifPresent(taken::add);
        answers.values().forEach(answer -> answer.nodeId().ifPresent(taken::add));
        var members = new ArrayList<Peer>();
        int next = 1;
        for (var node : inOrder(seen).entrySet()) {
            var asked = askedBy(node.getKey());
            while (asked.isEmpty() && taken.contains(next)) {
                next++;
            }
            members.add(new Peer(asked.orElse(next), node.getKey(), node.getValue()));
            if (asked.isEmpty()) {
                next++;
            }
        }
        return members;
    }

    private OptionalInt askedBy(Uuid directoryId) {
        return directoryId.equals(self.directoryId())
                ? self.nodeId()
                : answers.get(addressOf(directoryId)).nodeId();
    }

    private Map<Uuid, PeerAddress> inOrder(Set<Uuid> seen) {
        var order = new LinkedHashMap<Uuid, PeerAddress>();
        for (var address : named) {
            var answer = answers.get(address);
            if (!isBrokerOnly(answer)) {
                order.putIfAbsent(answer.directoryId(), answer.address().orElse(address));
            }
        }
        boolean selfIsNamed = order.keySet().containsAll(seen);
        order.put(self.directoryId(), ownAddress().orElseThrow());
        if (selfIsNamed) {
            return order;
        }
        var sorted = new LinkedHashMap<Uuid, PeerAddress>();
        order.entrySet().stream()
                .sorted(Map.Entry.comparingByValue(BY_NAME))
                .forEach(node -> sorted.put(node.getKey(), node.getValue()));
        return sorted;
    }
}

package io.moldau.broker.group.consumer;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.group.consumer.Assignor.Subscriber;
import io.moldau.metadata.PartitionId;
import io.moldau.testing.Allocations;
import java.util.AbstractSet;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicLong;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.IntRange;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;

/// Checks the assignors' guarantees with simple, independent computations.
class AssignorPropertyTest {
    private final Assignor uniform = new UniformAssignor();
    private final Assignor range = new RangeAssignor();

    /// Random topics, and members with a random current assignment that leaves some partitions
    /// unassigned.
    private record Case(Map<Uuid, Integer> counts, List<Subscriber> members) {
        static Case of(int memberCount, int topicCount, boolean homogeneous, long seed) {
            var random = new Random(seed);
            var counts = new HashMap<Uuid, Integer>();
            for (int i = 0; i < topicCount; i++) {
                counts.put(new Uuid(7, i), random.nextInt(12));
            }
            var topics = new ArrayList<Set<Uuid>>();
            var current = new ArrayList<Set<PartitionId>>();
            for (int i = 0; i < memberCount; i++) {
                var subscribed = new HashSet<>(counts.keySet());
                subscribed.removeIf(_ -> !homogeneous && random.nextInt(3) == 0);
                topics.add(subscribed);
                current.add(new HashSet<>());
            }
            int preferred = random.nextInt(memberCount);
            for (var partition : all(counts)) {
                int owner = random.nextInt(2 * memberCount);
                if (owner < memberCount) {
                    current.get(random.nextBoolean() ? owner : preferred).add(partition);
                }
            }
            var members = new ArrayList<Subscriber>();
            for (int i = 0; i < memberCount; i++) {
                members.add(new Subscriber("m" + i, topics.get(i), current.get(i)));
            }
            return new Case(counts, members);
        }

        static Set<PartitionId> all(Map<Uuid, Integer> counts) {
            var all = new HashSet<PartitionId>();
            counts.forEach((topic, count) -> {
                for (int i = 0; i < count; i++) {
                    all.add(new PartitionId(topic, i));
                }
            });
            return all;
        }

        /// Returns the case in which the members have the computed assignment.
        Case after(Map<String, Set<PartitionId>> assignments) {
            return new Case(
                    counts,
                    members.stream()
                            .map(m ->
                                    new Subscriber(
                                            m.memberId(),
                                            m.topics(),
                                            assignments.get(m.memberId())))
                            .toList());
        }

        Set<PartitionId> subscribedPartitions() {
            var subscribed = all(counts);
            subscribed.removeIf(
                    p -> members.stream().noneMatch(m -> m.topics().contains(p.topicId())));
            return subscribed;
        }
    }

    private static void assertEachAssignedOnceToASubscriber(
            Case given, Map<String, Set<PartitionId>> assignments) {
        var seen = new ArrayList<PartitionId>();
        assignments.values().forEach(seen::addAll);
        assertThat(seen)
                .doesNotHaveDuplicates()
                .containsExactlyInAnyOrderElementsOf(given.subscribedPartitions());
        for (var member : given.members()) {
            assertThat(assignments.get(member.memberId()))
                    .allMatch(partition -> member.topics().contains(partition.topicId()));
        }
    }

    @Property(tries = 200)
    void uniformBalancesHomogeneousSubscriptionsWithMinimalMoves(
            @ForAll @IntRange(min = 1, max = 9) int members,
            @ForAll @IntRange(min = 1, max = 4) int topics,
            @ForAll long seed) {
        var given = Case.of(members, topics, true, seed);

        var assignments = uniform.assign(given.members(), given.counts(), RackTopology.NONE);

        assertEachAssignedOnceToASubscriber(given, assignments);
        int total = given.subscribedPartitions().size();
        assertThat(assignments.values())
                .allMatch(assignment ->
                        assignment.size() == total / members
                                || assignment.size() == (total + members - 1) / members);
        // The members with the most partitions keep the extra ones; all partitions above the quota
        // must move.
        var sizes = given.members().stream().map(m -> m.currentTarget().size()).toList();
        var sorted = new ArrayList<>(sizes);
        sorted.sort(Comparator.reverseOrder());
        int minMoves = 0;
        for (int i = 0; i < members; i++) {
            minMoves +=
                    Math.max(0, sorted.get(i) - total / members - (i < total % members ? 1 : 0));
        }
        int moved = 0;
        for (var member : given.members()) {
            var lost = new HashSet<>(member.currentTarget());
            lost.removeAll(assignments.get(member.memberId()));
            moved += lost.size();
        }
        assertThat(moved).isEqualTo(minMoves);
    }

    /// The first assignment is as rack-local as possible, and a second one moves nothing.
    @Property(tries = 100)
    void uniformPrefersRackLocalMembers(
            @ForAll @IntRange(min = 1, max = 4) int membersInRack,
            @ForAll @IntRange(min = 1, max = 20) int partitionsInRack,
            @ForAll long seed) {
        // given
        var topic = new Uuid(7, 0);
        var counts = Map.of(topic, 3 * partitionsInRack);
        var members = new ArrayList<Subscriber>();
        var memberRacks = new HashMap<String, String>();
        for (int i = 0; i < 3 * membersInRack; i++) {
            members.add(new Subscriber("m" + i, Set.of(topic), Set.of()));
            memberRacks.put("m" + i, "rack-" + i % 3);
        }
        var racks =
                new RackTopology(
                        memberRacks, partition -> Set.of("rack-" + partition.partition() % 3));
        Collections.shuffle(members, new Random(seed));

        // when
        var assignments = uniform.assign(members, counts, racks);

        // then
        var given = new Case(counts, members);
        assertEachAssignedOnceToASubscriber(given, assignments);
        if (partitionsInRack % membersInRack == 0) {
            assignments.forEach((memberId, assignment) ->
                    assertThat(assignment)
                            .allMatch(partition -> racks.isRackLocal(memberId, partition)));
        }
        assertThat(uniform.assign(given.after(assignments).members(), counts, racks))
                .isEqualTo(assignments);
    }

    @Property(tries = 200)
    void uniformLeavesNoImprovingMoveForHeterogeneousSubscriptions(
            @ForAll @IntRange(min = 1, max = 9) int members,
            @ForAll @IntRange(min = 1, max = 5) int topics,
            @ForAll long seed) {
        var given = Case.of(members, topics, false, seed);

        var assignments = uniform.assign(given.members(), given.counts(), RackTopology.NONE);

        assertEachAssignedOnceToASubscriber(given, assignments);
        for (var owner : given.members()) {
            for (var partition : assignments.get(owner.memberId())) {
                for (var other : given.members()) {
                    assertThat(
                                    other.topics().contains(partition.topicId())
                                            && assignments.get(owner.memberId()).size()
                                                            - assignments
                                                                    .get(other.memberId())
                                                                    .size()
                                                    > 1)
                            .isFalse();
                }
            }
        }
        assertThat(
                        uniform.assign(
                                given.after(assignments).members(),
                                given.counts(),
                                RackTopology.NONE))
                .isEqualTo(assignments);
    }

    @Property(tries = 200)
    void rangeAssignsContiguousRangesAndIsSticky(
            @ForAll @IntRange(min = 1, max = 9) int members,
            @ForAll @IntRange(min = 1, max = 4) int topics,
            @ForAll boolean homogeneous,
            @ForAll long seed) {
        var given = Case.of(members, topics, homogeneous, seed);

        var assignments = range.assign(given.members(), given.counts(), RackTopology.NONE);

        assertEachAssignedOnceToASubscriber(given, assignments);
        for (var topic : given.counts().keySet()) {
            var sizes = new TreeSet<Integer>();
            for (var member : given.members()) {
                if (member.topics().contains(topic)) {
                    var partitions = new TreeSet<Integer>();
                    assignments.get(member.memberId()).stream()
                            .filter(partition -> partition.topicId().equals(topic))
                            .forEach(partition -> partitions.add(partition.partition()));
                    sizes.add(partitions.size());
                    assertThat(
                                    partitions.isEmpty()
                                            ? 0
                                            : partitions.last() - partitions.first() + 1)
                            .isEqualTo(partitions.size());
                }
            }
            assertThat(sizes.isEmpty() ? 0 : sizes.last() - sizes.first()).isLessThanOrEqualTo(1);
        }
        assertThat(
                        range.assign(
                                given.after(assignments).members(),
                                given.counts(),
                                RackTopology.NONE))
                .isEqualTo(assignments);
    }

    @Test
    void rangeCoPartitionsTopicsWithEqualPartitionCounts() {
        var counts = Map.of(new Uuid(1, 1), 7, new Uuid(1, 2), 7);
        var members = new ArrayList<Subscriber>();
        for (var name : Arrays.asList("b", "a", "c")) {
            members.add(new Subscriber(name, counts.keySet(), Set.of()));
        }

        var assignments = range.assign(members, counts, RackTopology.NONE);

        assignments
                .values()
                .forEach(assignment -> {
                    var byTopic = new TreeMap<Uuid, Set<Integer>>();
                    assignment.forEach(p ->
                            byTopic.computeIfAbsent(p.topicId(), _ -> new HashSet<>())
                                    .add(p.partition()));
                    assertThat(Set.copyOf(byTopic.values())).hasSize(1);
                });
    }

    @Test
    void assignsTenThousandPartitionsToAThousandMembersWithLittleWorkPerPartition() {
        var counts = new HashMap<Uuid, Integer>();
        for (int i = 0; i < 100; i++) {
            counts.put(new Uuid(7, i), 100);
        }
        var reads = new AtomicLong();
        for (var assignor : List.of(uniform, range)) {

            Map<String, Set<PartitionId>> assignments = Map.of();
            for (int round = 0; round < 3; round++) {
                var members = new ArrayList<Subscriber>();
                for (int i = 0; i < 1_000 - round % 2; i++) {
                    var current = assignments.getOrDefault("m" + i, Set.of());
                    members.add(
                            new Subscriber(
                                    "m" + i,
                                    counted(counts.keySet(), reads),
                                    counted(current, reads)));
                }
                reads.set(0);
                long before = Allocations.ofThisThread();
                assignments = assignor.assign(members, counts, RackTopology.NONE);
                long bytesPerPartition = (Allocations.ofThisThread() - before) / 10_000;
                assertThat(bytesPerPartition).isLessThan(1_500);
                assertThat(reads.get() / 10_000).isLessThan(50);
            }
        }
    }

    /// Counts the lookups in a set, and the elements that its iterators return.
    private static <T> Set<T> counted(Set<T> set, AtomicLong reads) {
        return new AbstractSet<>() {
            @Override
            public Iterator<T> iterator() {
                var elements = set.iterator();
                return new Iterator<>() {
                    @Override
                    public boolean hasNext() {
                        return elements.hasNext();
                    }

                    @Override
                    public T next() {
                        reads.incrementAndGet();
                        return elements.next();
                    }
                };
            }

            @Override
            public boolean contains(Object element) {
                reads.incrementAndGet();
                return set.contains(element);
            }

            @Override
            public int size() {
                return set.size();
            }
        };
    }
}

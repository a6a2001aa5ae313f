package io.moldau.broker.group.consumer;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.group.consumer.Assignor.Subscriber;
import io.moldau.metadata.PartitionId;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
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
        static Case of(int memberCount, int topicCount, boolean alike, long seed) {
            var random = new Random(seed);
            var counts = new HashMap<Uuid, Integer>();
            for (int i = 0; i < topicCount; i++) {
                counts.put(new Uuid(7, i), random.nextInt(12));
            }
            var topics = new ArrayList<Set<Uuid>>();
            var present = new ArrayList<Set<PartitionId>>();
            for (int i = 0; i < memberCount; i++) {
                var wanted = new HashSet<>(counts.keySet());
                wanted.removeIf(_ -> !alike && random.nextInt(3) == 0);
                topics.add(wanted);
                present.add(new HashSet<>());
            }
            int favourite = random.nextInt(memberCount);
            for (var partition : all(counts)) {
                int owner = random.nextInt(2 * memberCount);
                if (owner < memberCount) {
                    present.get(random.nextBoolean() ? owner : favourite).add(partition);
                }
            }
            var members = new ArrayList<Subscriber>();
            for (int i = 0; i < memberCount; i++) {
                members.add(new Subscriber("m" + i, topics.get(i), present.get(i)));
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
        Case after(Map<String, Set<PartitionId>> shares) {
            return new Case(
                    counts,
                    members.stream()
                            .map(m ->
                                    new Subscriber(
                                            m.memberId(), m.topics(), shares.get(m.memberId())))
                            .toList());
        }

        Set<PartitionId> wanted() {
            var wanted = all(counts);
            wanted.removeIf(p -> members.stream().noneMatch(m -> m.topics().contains(p.topicId())));
            return wanted;
        }
    }

    private static void assertEachOnceToWhoWantsIt(
            Case given, Map<String, Set<PartitionId>> shares) {
        var seen = new ArrayList<PartitionId>();
        shares.values().forEach(seen::addAll);
        assertThat(seen)
                .doesNotHaveDuplicates()
                .containsExactlyInAnyOrderElementsOf(given.wanted());
        for (var member : given.members()) {
            assertThat(shares.get(member.memberId()))
                    .allMatch(partition -> member.topics().contains(partition.topicId()));
        }
    }

    @Property(tries = 200)
    void uniformGivesAlikeMembersTheSameWithAsFewMovesAsCanBe(
            @ForAll @IntRange(min = 1, max = 9) int members,
            @ForAll @IntRange(min = 1, max = 4) int topics,
            @ForAll long seed) {
        var given = Case.of(members, topics, true, seed);

        var shares = uniform.assign(given.members(), given.counts(), Racks.NONE);

        assertEachOnceToWhoWantsIt(given, shares);
        int total = given.wanted().size();
        assertThat(shares.values())
                .allMatch(share ->
                        share.size() == total / members
                                || share.size() == (total + members - 1) / members);
        // The members with the most partitions keep the extra ones; all partitions above the quota
        // must move.
        var sizes = given.members().stream().map(m -> m.present().size()).toList();
        var sorted = new ArrayList<>(sizes);
        sorted.sort(Comparator.reverseOrder());
        int must = 0;
        for (int i = 0; i < members; i++) {
            must += Math.max(0, sorted.get(i) - total / members - (i < total % members ? 1 : 0));
        }
        int moved = 0;
        for (var member : given.members()) {
            var lost = new HashSet<>(member.present());
            lost.removeAll(shares.get(member.memberId()));
            moved += lost.size();
        }
        assertThat(moved).isEqualTo(must);
    }

    /// The first assignment is as rack-local as possible, and a second one moves nothing.
    @Property(tries = 100)
    void uniformGivesPartitionsToThoseWhoAreNear(
            @ForAll @IntRange(min = 1, max = 4) int membersInRack,
            @ForAll @IntRange(min = 1, max = 20) int partitionsInRack,
            @ForAll long seed) {
        // given
        var topic = new Uuid(7, 0);
        var counts = Map.of(topic, 3 * partitionsInRack);
        var members = new ArrayList<Subscriber>();
        var ofMembers = new HashMap<String, String>();
        for (int i = 0; i < 3 * membersInRack; i++) {
            members.add(new Subscriber("m" + i, Set.of(topic), Set.of()));
            ofMembers.put("m" + i, "rack-" + i % 3);
        }
        var racks = new Racks(ofMembers, partition -> Set.of("rack-" + partition.partition() % 3));
        Collections.shuffle(members, new Random(seed));

        // when
        var shares = uniform.assign(members, counts, racks);

        // then
        var given = new Case(counts, members);
        assertEachOnceToWhoWantsIt(given, shares);
        if (partitionsInRack % membersInRack == 0) {
            shares.forEach((memberId, share) ->
                    assertThat(share).allMatch(partition -> racks.areNear(memberId, partition)));
        }
        assertThat(uniform.assign(given.after(shares).members(), counts, racks)).isEqualTo(shares);
    }

    @Property(tries = 200)
    void uniformLeavesNoMoveThatWouldMakeUnlikeMembersMoreAlike(
            @ForAll @IntRange(min = 1, max = 9) int members,
            @ForAll @IntRange(min = 1, max = 5) int topics,
            @ForAll long seed) {
        var given = Case.of(members, topics, false, seed);

        var shares = uniform.assign(given.members(), given.counts(), Racks.NONE);

        assertEachOnceToWhoWantsIt(given, shares);
        for (var rich : given.members()) {
            for (var partition : shares.get(rich.memberId())) {
                for (var poor : given.members()) {
                    assertThat(
                                    poor.topics().contains(partition.topicId())
                                            && shares.get(rich.memberId()).size()
                                                            - shares.get(poor.memberId()).size()
                                                    > 1)
                            .isFalse();
                }
            }
        }
        assertThat(uniform.assign(given.after(shares).members(), given.counts(), Racks.NONE))
                .isEqualTo(shares);
    }

    @Property(tries = 200)
    void rangeCutsEachTopicIntoStretchesAndKeepsThem(
            @ForAll @IntRange(min = 1, max = 9) int members,
            @ForAll @IntRange(min = 1, max = 4) int topics,
            @ForAll boolean alike,
            @ForAll long seed) {
        var given = Case.of(members, topics, alike, seed);

        var shares = range.assign(given.members(), given.counts(), Racks.NONE);

        assertEachOnceToWhoWantsIt(given, shares);
        for (var topic : given.counts().keySet()) {
            var sizes = new TreeSet<Integer>();
            for (var member : given.members()) {
                if (member.topics().contains(topic)) {
                    var stretch = new TreeSet<Integer>();
                    shares.get(member.memberId()).stream()
                            .filter(partition -> partition.topicId().equals(topic))
                            .forEach(partition -> stretch.add(partition.partition()));
                    sizes.add(stretch.size());
                    assertThat(stretch.isEmpty() ? 0 : stretch.last() - stretch.first() + 1)
                            .isEqualTo(stretch.size());
                }
            }
            assertThat(sizes.isEmpty() ? 0 : sizes.last() - sizes.first()).isLessThanOrEqualTo(1);
        }
        assertThat(range.assign(given.after(shares).members(), given.counts(), Racks.NONE))
                .isEqualTo(shares);
    }

    @Test
    void rangeReadsTopicsOfOneSizeSideBySide() {
        var counts = Map.of(new Uuid(1, 1), 7, new Uuid(1, 2), 7);
        var members = new ArrayList<Subscriber>();
        for (var name : Arrays.asList("b", "a", "c")) {
            members.add(new Subscriber(name, counts.keySet(), Set.of()));
        }

        var shares = range.assign(members, counts, Racks.NONE);

        shares.values()
                .forEach(share -> {
                    var byTopic = new TreeMap<Uuid, Set<Integer>>();
                    share.forEach(p ->
                            byTopic.computeIfAbsent(p.topicId(), _ -> new HashSet<>())
                                    .add(p.partition()));
                    assertThat(Set.copyOf(byTopic.values())).hasSize(1);
                });
    }

    @Test
    void aThousandMembersShareTenThousandPartitionsAtOnce() {
        var counts = new HashMap<Uuid, Integer>();
        for (int i = 0; i < 100; i++) {
            counts.put(new Uuid(7, i), 100);
        }
        var threads = ManagementFactory.getThreadMXBean(); // CPU time is independent of other load.
        for (var assignor : List.of(uniform, range)) {
            long bestNanos = Long.MAX_VALUE;
            Map<String, Set<PartitionId>> shares = Map.of();
            for (int round = 0; round < 12; round++) {
                var members = new ArrayList<Subscriber>();
                for (int i = 0; i < 1_000 - round % 2; i++) {
                    var present = shares.getOrDefault("m" + i, Set.of());
                    members.add(new Subscriber("m" + i, counts.keySet(), present));
                }
                long beganNanos = threads.getCurrentThreadCpuTime();
                shares = assignor.assign(members, counts, Racks.NONE);
                bestNanos = Math.min(bestNanos, threads.getCurrentThreadCpuTime() - beganNanos);
            }
            assertThat(bestNanos / 1_000_000).as("ms").isLessThan(50);
        }
    }
}

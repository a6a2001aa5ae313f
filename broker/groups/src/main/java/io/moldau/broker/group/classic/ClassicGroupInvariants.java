package io.moldau.broker.group.classic;

import static io.moldau.env.Invariant.check;

/// The invariants that hold between the steps of a classic group, regardless of the requests.
final class ClassicGroupInvariants {
    private ClassicGroupInvariants() {}

    static void verify(ClassicGroupState state, int generationBefore) {
        int generation = state.generation();
        var members = state.members();
        check(
                generation >= generationBefore,
                "generation decreased from %s to %s",
                generationBefore,
                generation);
        int size = members.size();
        switch (state.phase()) {
            case ClassicGroupPhase.Empty() ->
                    check(size == 0, "an empty group has %s members", size);
            case ClassicGroupPhase.CompletingRebalance _ ->
                    checkGenerationFormed(members, generation);
            case ClassicGroupPhase.Stable() -> checkGenerationFormed(members, generation);
            case ClassicGroupPhase.InitialRebalanceDelay _,
                    ClassicGroupPhase.PreparingRebalance _,
                    ClassicGroupPhase.Dead() -> {}
        }
    }

    private static void checkGenerationFormed(ClassicGroupMembers members, int generation) {
        check(members.hasLeader(), "generation %s has no leader", generation);
        int awaitingJoin = members.rejoinedCount();
        check(
                awaitingJoin == 0,
                "%s members still await a join response although generation %s is formed",
                awaitingJoin,
                generation);
    }
}

package io.moldau.quorum.bootstrap;

import io.moldau.quorum.bootstrap.DiscoveryResponse.MemberProgress;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.Uuid;

/// What a metadata directory has stored of its node's registrations. The node stores each one
/// durably before it submits it, so only an older copy of the directory can lack one.
///
/// The low half of an incarnation id is the generation. That half is negative in a random UUID,
/// which earlier releases register with.
///
/// @param generation the latest generation
/// @param incarnations the ids of the latest registrations, oldest first. A copy that runs counts
///   through the same generations as the original did, but with other ids
public record DirectoryHistory(long generation, List<Uuid> incarnations) {
    /// The history of a directory that stores no generation. No registration contradicts it.
    public static final DirectoryHistory UNKNOWN = new DirectoryHistory(Long.MAX_VALUE, List.of());

    /// The version field of a UUID, which is 4 in a random one.
    private static final long VERSION_MASK = 0xF000;

    private static final long VERSION_LISTED = 0x8000;

    public DirectoryHistory {
        incarnations = List.copyOf(incarnations);
    }

    /// Returns a new id, which the node must store among its incarnations before it registers.
    public static Uuid listedIncarnation(long generation) {
        long random = Uuid.randomUuid().getMostSignificantBits();
        return new Uuid((random & ~VERSION_MASK) | VERSION_LISTED, generation);
    }

    /// Returns a new id for a node that could not store it.
    public static Uuid unlistedIncarnation(long generation) {
        return new Uuid(Uuid.randomUuid().getMostSignificantBits(), generation);
    }

    /// Returns the generation that a node has registered with, or a negative number if it is
    /// unknown.
    public static long generationOf(Uuid incarnation) {
        return incarnation.getLeastSignificantBits();
    }

    /// Returns the evidence that the directory is an older copy, if `known` has any.
    ///
    /// @param known what another node knows of the directory
    /// @param hasCommitted whether the directory's log reaches the commit index in `known`
    public Optional<String> contradiction(MemberProgress known, boolean hasCommitted) {
        long registered = generationOf(known.incarnation());
        if (generation < registered) {
            return Optional.of(
                    "it has generation %s, but the node has run with generation %s"
                            .formatted(generation, registered));
        }
        if (omits(known.incarnation())) {
            return Optional.of(
                    "the node has run with generation %s from another copy".formatted(registered));
        }
        if (known.commitIndex() > 0 && !hasCommitted) {
            return Optional.of(
                    "its log ends before offset %s, which the node has acknowledged"
                            .formatted(known.commitIndex()));
        }
        return Optional.empty();
    }

    private boolean omits(Uuid incarnation) {
        return (incarnation.getMostSignificantBits() & VERSION_MASK) == VERSION_LISTED
                && !incarnations.isEmpty()
                && generationOf(incarnation) >= generationOf(incarnations.getFirst())
                && !incarnations.contains(incarnation);
    }
}

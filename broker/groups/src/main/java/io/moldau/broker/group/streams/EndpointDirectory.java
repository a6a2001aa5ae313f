package io.moldau.broker.group.streams;

import io.moldau.metadata.streams.MemberMetadata;
import io.moldau.metadata.streams.MemberTasks;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.zip.CRC32C;

/// The partitions of all members that have an endpoint.
///
/// @param epoch a checksum of the entries, or 0 if there are none. Members only compare it with the
///   previous one. Unlike a counter, it stays valid across coordinator failovers without being
///   saved.
record EndpointDirectory(int epoch, List<EndpointPartitions> entries) {
    /// The partitions of one member, which are computed again only after the member has changed.
    record Entry(EndpointPartitions partitions, int checksum) {
        static Entry of(
                MemberMetadata.Endpoint endpoint, MemberTasks tasks, ResolvedTopology topology) {
            var partitions =
                    new EndpointPartitions(
                            endpoint,
                            topology.inputPartitions(tasks.active()),
                            topology.inputPartitions(tasks.replicas()));
            var checksum = new CRC32C();
            checksum.update(partitions.toString().getBytes(StandardCharsets.UTF_8));
            return new Entry(partitions, (int) checksum.getValue());
        }
    }

    static EndpointDirectory of(Collection<StreamsMember> members, ResolvedTopology topology) {
        var entries = new ArrayList<EndpointPartitions>();
        var checksums = ByteBuffer.allocate(members.size() * Integer.BYTES);
        for (var member : members) {
            var endpoint = member.metadata.endpoint();
            if (endpoint != null) {
                if (member.endpointEntry == null) {
                    member.endpointEntry = Entry.of(endpoint, member.assigned, topology);
                }
                entries.add(member.endpointEntry.partitions());
                checksums.putInt(member.endpointEntry.checksum());
            }
        }
        if (entries.isEmpty()) {
            return new EndpointDirectory(0, List.of());
        }
        var checksum = new CRC32C();
        checksum.update(checksums.flip());
        return new EndpointDirectory(
                1 + (int) (checksum.getValue() % Integer.MAX_VALUE), List.copyOf(entries));
    }
}

package io.moldau.chaos.sim.group;

/// The origin of an offset commit. It is encoded in the offset's metadata string, because the
/// command does not identify the member.
///
/// @param serial unique among all commit attempts in the simulation
record CommitOrigin(int generation, long serial, String memberId) {
    String metadata() {
        return generation + " " + serial + " " + memberId;
    }

    static CommitOrigin of(String metadata) {
        var fields = metadata.split(" ", 3);
        return new CommitOrigin(Integer.parseInt(fields[0]), Long.parseLong(fields[1]), fields[2]);
    }
}

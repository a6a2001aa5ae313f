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
        int space = metadata.indexOf(' ');
        int second = metadata.indexOf(' ', space + 1);
        return new CommitOrigin(
                Integer.parseInt(metadata.substring(0, space)),
                Long.parseLong(metadata.substring(space + 1, second)),
                metadata.substring(second + 1));
    }
}

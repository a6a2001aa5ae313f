package io.moldau.broker.link.state;

import io.moldau.broker.link.common.LinkContext;
import io.moldau.broker.link.common.LinkException;
import io.moldau.proto.link.PairChange;
import io.moldau.proto.link.StateRecord;
import java.util.Collection;
import org.jspecify.annotations.NullMarked;

/// Records in `Pair.copied_ms` when a standby last had each kind of the primary's state.
@NullMarked
public final class CopyTimes {
    public static final String TOPICS = "topics";
    public static final String SETTINGS = "settings";
    public static final String ACLS = "acls";
    public static final String QUOTAS = "quotas";
    public static final String USERS = "users";

    /// A stored time is at most this much too early. It limits the writes of an idle standby.
    public static final long PRECISION_MS = 15_000;

    private CopyTimes() {}

    /// Notes that these kinds were copied completely just now. Blocks if it stores the time.
    public static void record(LinkContext link, Collection<String> kinds) throws LinkException {
        var current = link.requireLink();
        long nowMs = link.clock().wallMs();
        if (kinds.stream()
                .map(kind -> current.getPair().getCopiedMsOrDefault(kind, 0))
                .anyMatch(storedMs -> Math.abs(nowMs - storedMs) >= PRECISION_MS)) {
            link.apply(
                    current,
                    PairChange.newBuilder()
                            .setRecordState(StateRecord.newBuilder().addAllCopied(kinds)));
        }
    }
}

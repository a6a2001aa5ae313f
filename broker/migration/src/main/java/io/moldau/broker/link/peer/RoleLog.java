package io.moldau.broker.link.peer;

import io.moldau.metadata.link.Links;
import io.moldau.proto.link.PairRole;
import org.jspecify.annotations.NullMarked;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/// Logs the changes of this cluster's role in its pair.
@NullMarked
public final class RoleLog {
    private static final Logger LOGGER = LoggerFactory.getLogger(RoleLog.class);
    private static final String NO_ROLE = "NONE";

    private RoleLog() {}

    public static void onChanged(Links before, Links after) {
        var earlier = before.pairLink();
        var later = after.pairLink();
        var from = earlier == null ? null : earlier.getPair().getOwn();
        var to = later == null ? null : later.getPair().getOwn();
        var link = later == null ? earlier : later;
        if (link == null || (to != null && to.equals(from))) {
            return;
        }
        boolean isFenced = to != null && to.getRole() == PairRole.FENCED;
        LOGGER.atLevel(isFenced ? Level.WARN : Level.INFO)
                .addKeyValue("link", link.getName())
                .addKeyValue("previousRole", from == null ? NO_ROLE : from.getRole())
                .addKeyValue("role", to == null ? NO_ROLE : to.getRole())
                .addKeyValue("pairEpoch", link.getPair().getOwn().getEpoch())
                .log("the cluster's role in its pair has changed");
    }
}

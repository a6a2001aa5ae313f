package io.moldau.broker.admin.lag;

import java.util.Locale;
import org.jspecify.annotations.NullMarked;

/// Why a group lags on a partition. Problems come first, in the order in which to solve them.
@NullMarked
enum LagCause {
    PARTITION_OFFLINE("A partition is unavailable"),
    REBALANCES("The group keeps rebalancing"),
    NO_MEMBER("No member consumes"),
    OPEN_TRANSACTION("An open transaction blocks the group"),
    QUOTA("A quota throttles the group"),
    STUCK_MEMBER("A member is stuck"),
    HOT_PARTITION("A hot partition gets too many records"),
    SLOW_MEMBER("The members are too slow"),
    CATCHING_UP("The group is catching up"),
    UNKNOWN("No verdict yet"),
    NONE("No lasting lag");

    final String title;

    LagCause(String title) {
        this.title = title;
    }

    boolean isProblem() {
        return compareTo(CATCHING_UP) < 0;
    }

    String id() {
        return name().toLowerCase(Locale.ROOT);
    }
}

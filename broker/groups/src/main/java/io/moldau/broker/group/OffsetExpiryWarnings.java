package io.moldau.broker.group;

import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Tracks the groups whose offsets will expire soon, and logs each group once when it is detected.
final class OffsetExpiryWarnings {
    private static final Logger LOGGER = LoggerFactory.getLogger(OffsetExpiryWarnings.class);

    private final Set<String> groups = ConcurrentHashMap.newKeySet();

    void add(UpcomingOffsetExpiry expiry) {
        if (groups.add(expiry.groupId())) {
            LOGGER.atInfo()
                    .addKeyValue("group", expiry.groupId())
                    .addKeyValue("offsets", expiry.offsets())
                    .addKeyValue("inHours", TimeUnit.MILLISECONDS.toHours(expiry.expiresInMs()))
                    .log(
                            "offsets are about to expire: no member of the group consumes their"
                                    + " topics");
        }
    }

    void remove(String groupId) {
        groups.remove(groupId);
    }

    Set<String> groups() {
        return groups;
    }
}

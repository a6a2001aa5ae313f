package io.moldau.broker.group;

import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Tracks the groups whose offsets will expire soon, and logs each group once when it is detected.
final class ExpiryNews {
    private static final Logger LOGGER = LoggerFactory.getLogger(ExpiryNews.class);

    private final Set<String> groups = ConcurrentHashMap.newKeySet();

    void tell(Expiry soon) {
        if (groups.add(soon.groupId())) {
            LOGGER.atInfo()
                    .addKeyValue("group", soon.groupId())
                    .addKeyValue("offsets", soon.offsets())
                    .addKeyValue("inHours", TimeUnit.MILLISECONDS.toHours(soon.leftMs()))
                    .log("offsets are about to expire: no member of the group consumes their topics");
        }
    }

    void forget(String groupId) {
        groups.remove(groupId);
    }

    Set<String> groups() {
        return groups;
    }
}

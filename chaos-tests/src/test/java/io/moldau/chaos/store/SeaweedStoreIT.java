package io.moldau.chaos.store;

import io.moldau.broker.objectstore.ObjectContent;
import io.moldau.broker.objectstore.ObjectStores;
import io.moldau.broker.objectstore.StoreConfig;
import io.moldau.broker.objectstore.StoreException.Kind;
import io.moldau.testing.Tier;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag(Tier.FULL)
class SeaweedStoreIT extends S3StoreContract {
    @Override
    S3Server newServer() {
        return S3Servers.seaweed("seaweed-store");
    }

    /// SeaweedFS sorts the names in each directory, so `t/` precedes `t-1/`. Within a cluster's
    /// prefix, no directory's name is continued like that.
    @Override
    List<String> keysThatContinueADirectory() {
        return List.of();
    }

    @Test
    void listingInTheOrderOfDirectoriesFailsInsteadOfSkippingKeys() throws IOException {
        store.put("t/a", ObjectContent.of(bytes(1)));
        store.put("t-1/a", ObjectContent.of(bytes(1)));

        assertFails(() -> keys("", "", 1), Kind.MISCONFIGURED, "ascending order");
    }

    /// SeaweedFS creates the bucket when an administrator writes to it.
    @Test
    @Override
    void probeNamesAMissingBucket() {
        var settings = settings("");
        settings.put(StoreConfig.URL, "s3://missing");
        try (var other = ObjectStores.open(StoreConfig.of(settings, Map.of()), stats)) {
            assertFails(
                    () -> other.list("", "", 1),
                    Kind.MISCONFIGURED,
                    "the bucket missing does not exist");
        }
    }
}

package io.moldau.broker.api;

import java.util.concurrent.ThreadLocalRandom;

/// Sizes the keyed collections of Kafka's generated messages.
///
/// They probe linearly and remove every element when they grow, which takes seconds for many
/// similar keys, and cubic time for equal keys. `duplicate()` always makes the copy grow once.
public final class KeyedCollections {
    private KeyedCollections() {}

    /// Returns the expected size with which a collection holds `elements` without growing. A
    /// collection grows when it reaches its expected size, and a sparse one needs fewer probes. The
    /// size varies, so that a client cannot choose keys that share a slot.
    public static int capacityFor(int elements) {
        return 2 * elements + 1 + ThreadLocalRandom.current().nextInt(elements / 8 + 1);
    }
}

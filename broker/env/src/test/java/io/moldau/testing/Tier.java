package io.moldau.testing;

/// The test tiers. A test without a tag runs in all of them. Each tier includes the ones before it.
public final class Tier {
    /// The tag of tests that run with `-Pfull` and `-Pnight`.
    public static final String FULL = "full";

    /// The tag of tests that run only with `-Pnight`.
    public static final String NIGHT = "night";

    private Tier() {}

    /// Returns true if a matrix must run all of its cases, and not only the current versions.
    public static boolean runsWholeMatrices() {
        return !System.getProperty("moldau.tier", FULL).equals("default");
    }
}

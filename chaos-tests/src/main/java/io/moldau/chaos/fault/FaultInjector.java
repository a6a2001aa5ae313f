package io.moldau.chaos.fault;

/// Injects one kind of fault.
@FunctionalInterface
interface FaultInjector {
    /// Injects the fault, keeps it active for its duration, and reverts it even if an error occurs.
    ///
    /// @throws Skipped if the fault cannot be injected now
    /// @throws Exception if the injection failed; its effects are reverted as far as possible
    void inject(ActiveFault fault) throws Exception;
}

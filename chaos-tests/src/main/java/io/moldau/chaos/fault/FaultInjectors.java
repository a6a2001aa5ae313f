package io.moldau.chaos.fault;

/// Maps each [FaultKind] to its [FaultInjector].
final class FaultInjectors {
    private FaultInjectors() {}

    static FaultInjector of(FaultKind kind) {
        return switch (kind) {
            case KILL, FAST_RESTART -> ProcessFaultInjector::kill;
            case TERM -> ProcessFaultInjector::term;
            case ROLLING -> ProcessFaultInjector::rollingRestart;
            case PAUSE -> ProcessFaultInjector::pause;
            case COORDINATOR_PAUSE -> CoordinatorPauseInjector::inject;
            case CLOCK -> ProcessFaultInjector::skewClock;
            case PARTITION_ONE_WAY -> NetworkFaultInjector::partitionOneWay;
            case PARTITION -> NetworkFaultInjector::partition;
            case ISOLATE -> NetworkFaultInjector::isolate;
            case DELAY -> NetworkFaultInjector::delay;
            case THROTTLE -> NetworkFaultInjector::throttle;
            case BLACKHOLE -> NetworkFaultInjector::blackhole;
            case RESET -> NetworkFaultInjector::reset;
            case VOTERS -> AdminFaultInjector::voters;
            case REASSIGN -> AdminFaultInjector::reassign;
            case ELECT -> AdminFaultInjector::elect;
            case BALANCE -> BalancerFaultInjector::changeReplicationFactor;
            case CLIENT_CRASH -> FaultInjectors::crashClient;
            case LATE_REQUEST -> LateRequestInjector::inject;
            case TRUNCATE -> DiskFaultInjector.corrupting(false, LogCorruptor::truncate);
            case FLIP_BITS -> DiskFaultInjector.corrupting(false, LogCorruptor::flipBits);
            case STALE_LOG -> DiskFaultInjector::staleLog;
            case DELETE_INDEX -> DiskFaultInjector.corrupting(false, LogCorruptor::deleteIndexes);
            case POWER_LOSS -> DiskFaultInjector.corrupting(true, LogCorruptor::loseUnsynced);
            case POWER_CUT -> PowerCutInjector::inject;
            case DISK_LOSS ->
                    DiskFaultInjector.corrupting(true, (data, _) -> LogCorruptor.deleteAll(data));
            case DISK_FULL -> DiskFaultInjector::diskFull;
            case DISK_HANG -> ImpairedDiskInjector::hangOnlyDirectory;
            case LOG_DIR_HANG -> ImpairedDiskInjector::hangLogDirectory;
            case METADATA_HANG -> ImpairedDiskInjector::hangMetadataDirectory;
            case DISK_SLOW -> ImpairedDiskInjector::slowDown;
            case DISK_NEARLY_FULL -> ImpairedDiskInjector::nearlyFill;
            case FULL_RESTORE -> FullRestoreInjector::inject;
            case DISK_SWAP -> SwappedDiskInjector::swapOnlyDirectory;
            case LOG_DIR_SWAP -> SwappedDiskInjector::swapLogDirectory;
            case LOG_DIR_ROLLBACK -> SwappedDiskInjector::rollBack;
            case SLOW_NODE -> MachineFaultInjector::slowDown;
            case VANISH -> MachineFaultInjector::vanish;
            case RACK_LOSS -> MachineFaultInjector::loseRack;
            case STORE_STOP -> StoreFaultInjector::stop;
            case STORE_PAUSE -> StoreFaultInjector::pause;
            case GROW -> MemberFaultInjector.of(MemberFaultInjector::grow);
            case SHRINK -> MemberFaultInjector.of(MemberFaultInjector::shrink);
            case REPLACE_NODE -> MemberFaultInjector.of(MemberFaultInjector::replaceNode);
            case REPLACE_DISK -> MemberFaultInjector.of(MemberFaultInjector::replaceDisk);
            case SWAP_VOTER -> MemberFaultInjector.of(MemberFaultInjector::swapVoter);
            case VOTER_LOSS -> MemberFaultInjector.of(MemberFaultInjector::loseVoter);
        };
    }

    private static void crashClient(ActiveFault fault) {
        var clientName = fault.context().clients().crashOne(fault.planned().seed());
        if (clientName.isEmpty()) {
            throw new FaultSkippedException("there is no client to crash");
        }
        fault.start(clientName);
    }
}

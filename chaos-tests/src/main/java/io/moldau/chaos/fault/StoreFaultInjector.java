package io.moldau.chaos.fault;

/// Injects faults into the S3 server of a run. The cluster must stay available meanwhile.
final class StoreFaultInjector {
    private static final String TARGET = "the S3 server";

    private StoreFaultInjector() {}

    static void stop(ActiveFault fault) throws InterruptedException {
        var server = fault.context().store();
        fault.start(TARGET);
        try {
            server.stop();
            fault.awaitDurationAndLiveness();
        } finally {
            server.start();
        }
    }

    static void pause(ActiveFault fault) throws InterruptedException {
        var server = fault.context().store();
        fault.start(TARGET);
        server.pause();
        try {
            fault.awaitDurationAndLiveness();
        } finally {
            server.resume();
        }
    }
}

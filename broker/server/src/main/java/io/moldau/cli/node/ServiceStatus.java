package io.moldau.cli.node;

import io.moldau.cli.common.ExitStatus;
import io.moldau.env.Clock;
import io.moldau.env.Environment;
import io.moldau.env.InstalledPackage;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/// Tells systemd when the start of the service is complete. Thread-safe.
///
/// That is when the node serves, or when it keeps waiting for other nodes: an operator who starts
/// one node after another would otherwise wait for the first one forever.
public final class ServiceStatus {
    /// `EX_CONFIG` of sysexits.h.
    private static final int INVALID_CONFIGURATION = 78;

    /// Nodes that start together need a few seconds to find each other.
    static final long WAIT_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final Consumer<String> systemd;
    private final Clock clock;
    private boolean isServing;
    private boolean isWaiting;
    private long waitingSinceNanos;
    private String reported = "";

    /// @param systemd sends a message of sd_notify(3)
    ServiceStatus(Consumer<String> systemd, Clock clock) {
        this.systemd = systemd;
        this.clock = clock;
    }

    /// Reports nothing unless the process is a service of the type `notify`.
    static ServiceStatus ofThisProcess() {
        var socket = Environment.ofProcess().get("NOTIFY_SOCKET").orElse(null);
        return new ServiceStatus(
                socket == null ? _ -> {} : new NotifySocket(socket)::send, Clock.system());
    }

    /// Returns the status with which the process exits. The JVM exits with that of an invalid
    /// setting when it runs out of memory, and the unit restarts the node only in that case.
    public static int exitStatus(int status) {
        return status == ExitStatus.BAD_SETTING
                        && InstalledPackage.of(System.getenv()) == InstalledPackage.SYSTEMD
                ? INVALID_CONFIGURATION
                : status;
    }

    /// Called repeatedly while the node waits for other nodes.
    ///
    /// @param reason empty if it does not wait for them
    synchronized void onWaiting(String reason) {
        if (isServing) {
            return;
        }
        if (reason.isEmpty()) {
            isWaiting = false;
            if (!reported.isEmpty()) {
                report("Starting");
            }
        } else if (!isWaiting) {
            isWaiting = true;
            waitingSinceNanos = clock.monotonicNanos();
        } else if (clock.monotonicNanos() - waitingSinceNanos >= WAIT_NANOS) {
            report("Waiting for other nodes: " + reason.replace('\n', ' '));
        }
    }

    synchronized void onServing() {
        isServing = true;
        report("Serving");
    }

    private void report(String status) {
        if (!status.equals(reported)) {
            reported = status;
            systemd.accept("READY=1\nSTATUS=" + status);
        }
    }
}

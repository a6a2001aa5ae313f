package io.moldau.testing;

import java.lang.management.ManagementFactory;
import java.lang.ref.WeakReference;
import javax.management.JMException;
import javax.management.ObjectName;

/// Measures the reachable objects of this JVM.
public final class LiveHeap {
    private LiveHeap() {}

    /// Returns true if the referent survives a full collection.
    public static boolean contains(WeakReference<?> reference) {
        System.gc();
        return !reference.refersTo(null);
    }

    /// Returns their total size, from a class histogram. The used heap would include the dead
    /// objects that a full collection leaves in place.
    public static long bytes() {
        try {
            var histogram =
                    (String)
                            ManagementFactory.getPlatformMBeanServer()
                                    .invoke(
                                            new ObjectName(
                                                    "com.sun.management:type=DiagnosticCommand"),
                                            "gcClassHistogram",
                                            new Object[] {new String[0]},
                                            new String[] {String[].class.getName()});
            return histogram
                    .lines()
                    .filter(line -> !line.contains("jdk.internal.vm.Filler"))
                    .map(line -> line.strip().split(" +", -1))
                    .filter(columns -> columns[0].endsWith(":"))
                    .mapToLong(columns -> Long.parseLong(columns[2]))
                    .sum();
        } catch (JMException e) {
            throw new IllegalStateException("cannot read the class histogram", e);
        }
    }
}

package io.moldau.quorum.ratis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.File;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.ArrayList;
import org.apache.ratis.server.impl.Corrections;
import org.apache.ratis.server.storage.RaftStorageImpl;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Runs each [RatisFault] with the released library and with the corrected one. If a later release
/// no longer has a fault, its correction can be deleted.
@Timeout(60)
class RatisFaultsTest {
    private static ClassLoader released;

    @BeforeAll
    static void putTheReleasedJarFirst() throws IOException {
        var classPath = new ArrayList<URL>();
        classPath.add(RaftStorageImpl.class.getProtectionDomain().getCodeSource().getLocation());
        for (var entry : System.getProperty("java.class.path").split(File.pathSeparator, -1)) {
            classPath.add(Path.of(entry).toUri().toURL());
        }
        released =
                new URLClassLoader(
                        classPath.toArray(URL[]::new), ClassLoader.getPlatformClassLoader());
    }

    @ParameterizedTest
    @EnumSource
    void releasedLibraryHasTheFault(RatisFault fault, @TempDir Path directory) throws Exception {
        var run =
                released.loadClass(RatisFault.class.getName())
                        .getMethod("run", String.class, Path.class);
        var thread = Thread.currentThread();
        var previous = thread.getContextClassLoader();
        thread.setContextClassLoader(released);
        try {
            assertThat(run.invoke(null, fault.name(), directory)).isEqualTo(fault.seenInRatis);
        } finally {
            thread.setContextClassLoader(previous);
        }
    }

    @ParameterizedTest
    @EnumSource
    void correctedLibraryIsRight(RatisFault fault, @TempDir Path directory) throws IOException {
        assertThat(RatisFault.run(fault.name(), directory)).isEqualTo(fault.right);
    }

    @Test
    void releasedLibraryFailsTheCheckAtTheStart() throws ReflectiveOperationException {
        var check = released.loadClass(Corrections.class.getName()).getMethod("check");

        assertThatThrownBy(() -> check.invoke(null))
                .cause()
                .hasMessageContaining("without Moldau's corrections");
    }
}

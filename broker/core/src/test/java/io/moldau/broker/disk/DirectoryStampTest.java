package io.moldau.broker.disk;

import static org.assertj.core.api.Assertions.assertThatNoException;

import io.moldau.env.PinnedDisk;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DirectoryStampTest {
    @TempDir Path root;

    @Test
    void writeThatFailsOnCloseIsNotTakenForARollback() {
        var disk = new FaultyDisk();
        var stamp = new DirectoryStamp(new PinnedDisk(disk, root), "label");
        stamp.renew();

        disk.setFailsOnClose(true);
        stamp.renew();

        assertThatNoException().isThrownBy(stamp::verify);
    }
}

package io.moldau.env;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class MountTest {
    @Test
    void onlyALineFeedEndsALine(@TempDir Path directory) throws IOException {
        var table =
                Files.writeString(
                        directory.resolve("mountinfo"),
                        "30 1 8:1 / /mnt/a\rb rw - ext4 /dev/sda1 rw\n31 1 0:5 / /mnt/c\\012d ro - tmpfs none ro\n");

        assertThat(Mount.readAll(table))
                .extracting(Mount::point)
                .containsExactly("/mnt/a\rb", "/mnt/c\nd");
    }
}

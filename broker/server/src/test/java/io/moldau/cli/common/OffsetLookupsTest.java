package io.moldau.cli.common;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.app.TestNodes;
import io.moldau.cli.TestCommands;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class OffsetLookupsTest {
    @Test
    void aResetNamesThePartitionThatDoesNotExist(@TempDir Path directory) {
        try (var node = TestNodes.standalone(directory)) {
            node.commands().run("topics create orders");
            var output = new ByteArrayOutputStream();
            var out = TestCommands.printingTo(output);
            var session = new CliSession(InputStream.nullInputStream(), out, out, false);

            int status =
                    node.commands()
                            .status(session, "groups reset-offsets billing -t orders:7 --to 1");

            assertThat(status).isOne();
            assertThat(output.toString(UTF_8)).contains("Topic orders has no partition 7.");
        }
    }
}

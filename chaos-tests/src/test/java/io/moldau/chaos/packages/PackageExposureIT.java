package io.moldau.chaos.packages;

import io.moldau.broker.app.ExposurePage;
import io.moldau.broker.app.ExposurePage.Entry;
import io.moldau.chaos.exposure.ListeningSockets;
import io.moldau.testing.Tier;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Installs the Debian package and starts its service under systemd, and compares what that adds to
/// the machine with `docs/reference/exposure.md`.
@Tag(Tier.FULL)
class PackageExposureIT {
    /// Omits the bookkeeping of dpkg, useradd and systemd, and the content of the data directory,
    /// which `NodeExposureIT` lists.
    private static final String LIST_FILES =
            """
            find / \\( -path /proc -o -path /sys -o -path /dev -o -path /run -o -path /var/log \\
                -o -path /var/lib/dpkg -o -path /var/lib/systemd -o -path '/etc/*-' \\
                -o -path '*/tmp/systemd-private-*' -o -path '/var/lib/moldau/*' \\) -prune \\
                -o -printf '%y %m %u:%g %p\\n'
            """;

    private static SystemdMachine machine;
    private static Set<String> before;

    @BeforeAll
    static void install() throws Exception {
        var deb = Packages.endingWith(".deb");
        machine = new SystemdMachine("package-exposure");
        Files.copy(deb, machine.file("/moldau.deb"));
        before = machine.shell().run(LIST_FILES).lines().collect(Collectors.toSet());
        machine.shell()
                .run(
                        "dpkg --install /moldau.deb; systemctl start moldau; echo tea | HOME=/nonexistent MOLDAU_AOT=off moldau produce orders");
    }

    @AfterAll
    static void powerOff() throws Exception {
        if (machine != null) {
            machine.destroy();
        }
    }

    @Test
    void theFilesAreListed() throws Exception {
        var added = machine.shell().run(LIST_FILES).lines().filter(line -> !before.contains(line));

        ExposurePage.assertMatches(
                "Files of the service", added.map(PackageExposureIT::entryOf).toList());
    }

    /// Everybody may read the programs, so their directories, files and links are not told apart.
    private static Entry entryOf(String line) {
        var fields = line.split(" ", 4);
        if (fields[0].equals("l") || List.of("644", "755").contains(fields[1])) {
            return new Entry(fields[3], fields[2] + " | Readable by all");
        }
        return new Entry(fields[3], fields[2] + " | " + fields[1]);
    }

    @Test
    void thePortsAreListed(@TempDir Path directory) throws Exception {
        ExposurePage.assertLists(
                "Ports of the service",
                List.of(ListeningSockets.ofInternet(machine.shell(), directory)));
    }
}

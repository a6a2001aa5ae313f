package io.moldau.chaos.packages;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.moldau.chaos.run.AcceptanceSupport;
import io.moldau.testing.Tier;
import java.nio.file.Files;
import java.time.Duration;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Runs the Debian package, and the unit without the package, under systemd.
@Tag(Tier.FULL)
class SystemdServiceIT {
    private static final Duration TIMEOUT = Duration.ofMinutes(3);
    private static final String ON_DISK =
            """
            install -d -o moldau -g moldau /srv/data
            echo log.dirs=/srv/data >>/etc/moldau/server.properties
            """;

    private static SystemdMachine machine;
    private static Shell root;

    @BeforeAll
    static void boot() throws Exception {
        var deb = Packages.endingWith(".deb");
        machine = new SystemdMachine("systemd");
        root = machine.shell();
        Files.copy(deb, machine.file("/moldau.deb"));
    }

    @AfterAll
    static void powerOff() throws Exception {
        if (machine != null) {
            machine.destroy();
        }
    }

    @AfterEach
    void reset() throws Exception {
        root.run(
                """
                systemctl stop 'moldau*'
                systemctl reset-failed
                rm -rf /etc/systemd/system/moldau.service* /usr/local/bin/moldau /opt/moldau
                dpkg --purge moldau
                rm -rf /etc/moldau /var/lib/moldau /var/lib/private/moldau /srv/*
                userdel moldau || true
                systemctl daemon-reload
                journalctl --rotate --vacuum-time=1us
                """);
    }

    @Test
    void aStartReturnsWhenTheNodeServesFromTheDirectoryOfTheFile() throws Exception {
        root.run("dpkg --install /moldau.deb\n" + ON_DISK);
        root.run(
                """
                echo num.partitions=2 >>/etc/moldau/server.properties
                echo KAFKA_NUM_PARTITIONS=1 >>/etc/moldau/environment
                """);

        root.run("systemctl start moldau; bash -c ': </dev/tcp/127.0.0.1/9092'");

        assertThat(property("StatusText")).isEqualTo("Serving");
        root.run("echo tea | moldau produce orders");
        assertThat(machine.file("/srv/data/orders-0")).isDirectory();
        assertThat(machine.file("/var/lib/moldau")).isEmptyDirectory();
        assertThat(journal("info..info")).contains("serving").doesNotContain("<6>");
        assertThat(journal("warning..warning")).contains("KAFKA_NUM_PARTITIONS overrides it");
        assertThat(journal("err")).isEmpty();
    }

    @Test
    void theServiceIgnoresSighupAndIsRestartedAfterACrash() throws Exception {
        root.run("dpkg --install /moldau.deb; systemctl start moldau");
        var pid = property("MainPID");

        root.run("systemctl kill --signal=HUP moldau; echo tea | moldau produce orders");
        assertThat(property("MainPID")).isEqualTo(pid);

        root.run("kill -9 \"$1\"", pid);
        await().atMost(TIMEOUT)
                .until(() ->
                        property("NRestarts").equals("1")
                                && property("SubState").equals("running"));
        assertThat(records()).isEqualTo("tea");
        root.run("systemctl stop moldau");
        assertThat(property("Result")).isEqualTo("success");
    }

    @Test
    void theServiceIsStillRestartedAfterManyQuickFailures() throws Exception {
        root.run("dpkg --install /moldau.deb; systemctl start moldau");

        for (int restarts = 1; restarts <= 7; restarts++) {
            root.run("kill -9 \"$1\"", property("MainPID"));
            var expected = Integer.toString(restarts);
            await().atMost(TIMEOUT)
                    .until(() ->
                            property("NRestarts").equals(expected)
                                    && !property("MainPID").equals("0"));
        }

        await().atMost(TIMEOUT).until(() -> property("SubState").equals("running"));
    }

    @Test
    void aNodeThatRunsOutOfMemoryIsRestarted() throws Exception {
        root.run(
                "dpkg --install /moldau.deb; echo MOLDAU_JVM_OPTS=-XX:MaxMetaspaceSize=2m >>/etc/moldau/environment; echo MOLDAU_AOT=off >>/etc/moldau/environment");

        root.run("systemctl start --no-block moldau");

        await().atMost(TIMEOUT).until(() -> !property("NRestarts").equals("0"));
        assertThat(journal("info")).contains("OutOfMemoryError", "status=3");
    }

    @ParameterizedTest
    @CsvSource({
        "num.partitions=many, 78, num.partitions",
        "log.dirs=/tmp/kraft-combined-logs, 78, systemd deletes",
        "log.dirs=/srv/missing, 5, /srv/missing"
    })
    void anInvalidSettingFailsOnceWithItsReason(String setting, String status, String reason)
            throws Exception {
        root.run(
                "dpkg --install /moldau.deb; echo \"$1\" >>/etc/moldau/server.properties", setting);

        root.run("! systemctl start moldau");

        assertThat(property("SubState")).isEqualTo("failed");
        assertThat(property("NRestarts")).isEqualTo("0");
        assertThat(property("ExecMainStatus")).isEqualTo(status);
        assertThat(journal("err")).contains(reason);
    }

    @Test
    void theStartOfTheFirstOfThreeNodesReturnsWhileItWaits() throws Exception {
        var join = "127.0.0.1,127.0.0.2,127.0.0.3";
        root.run(
                """
                dpkg --install /moldau.deb
                echo "MOLDAU_JOIN=$1" >>/etc/moldau/environment
                echo listeners=PLAINTEXT://127.0.0.1:9092 >>/etc/moldau/server.properties
                systemctl start moldau
                """,
                join);
        assertThat(property("StatusText")).contains("Waiting for other nodes", "127.0.0.2");

        root.run(
                """
                for n in 2 3; do
                    systemd-run --unit=moldau$n moldau start --join "$1" --listen 127.0.0.$n:9092 --data /srv/$n
                done
                """,
                join);
        await().atMost(TIMEOUT).until(() -> property("StatusText").equals("Serving"));

        root.run("systemctl stop moldau moldau2 moldau3; systemctl start moldau");
        assertThat(property("StatusText")).contains("Waiting for other nodes", "no majority");
    }

    @Test
    void anUpgradeKeepsTheRecordsOfANodeThatIgnoredItsFile() throws Exception {
        var earlier = Packages.earlierCheckout();
        if (earlier.isPresent()) {
            Files.copy(Packages.endingWith(earlier.get(), ".deb"), machine.file("/earlier.deb"));
            root.run("dpkg --install /earlier.deb\n" + ON_DISK + "systemctl start moldau");
        } else {
            root.run("dpkg --install /moldau.deb; systemctl start moldau\n" + ON_DISK);
        }
        root.run("echo '# edited' >>/etc/moldau/environment");
        await().atMost(TIMEOUT).until(() -> journal("info").contains("serving"));
        root.run("echo tea | moldau produce orders");
        assertThat(machine.file("/var/lib/moldau/orders-0")).isDirectory();

        root.run("dpkg --install /moldau.deb; systemctl restart moldau");

        assertThat(records()).isEqualTo("tea");
        assertThat(machine.file("/srv/data")).isEmptyDirectory();
        assertThat(machine.file("/etc/moldau/environment")).content().contains("# edited");
        assertThat(journal("warning")).contains("log.dirs=/srv/data", "stays in use");

        root.run(
                "systemctl stop moldau; find /var/lib/moldau -mindepth 1 -maxdepth 1 -exec mv -t /srv/data {} +");
        root.run("systemctl start moldau");
        assertThat(records()).isEqualTo("tea");
        assertThat(machine.file("/var/lib/moldau")).isEmptyDirectory();
    }

    @Test
    void theUnitRunsWithoutThePackageAndClosesItsSettings() throws Exception {
        Files.copy(
                AcceptanceSupport.checkout().resolve("deploy/systemd/moldau.service"),
                machine.file("/etc/systemd/system/moldau.service"));

        root.run(
                """
                dpkg --extract /moldau.deb /opt/moldau
                ln -s /opt/moldau/usr/lib/moldau/package/bin/moldau /usr/local/bin/
                useradd --system --user-group --no-create-home --shell /usr/sbin/nologin moldau
                install -D -m 644 /dev/null /etc/moldau/server.properties
                systemctl daemon-reload
                systemctl start moldau
                echo tea | moldau produce orders
                """);

        assertThat(property("StatusText")).isEqualTo("Serving");
        assertThat(machine.file("/var/lib/moldau/orders-0")).isDirectory();
        assertThat(root.run("stat -c '%U:%G %a' /etc/moldau/server.properties"))
                .isEqualTo("root:moldau 640");
    }

    private static String property(String name) throws Exception {
        return root.run("systemctl show --value --property=\"$1\" moldau", name);
    }

    private static String journal(String priorities) throws Exception {
        return root.run(
                "journalctl --sync; journalctl --quiet --unit=moldau --priority=\"$1\" --output=cat",
                priorities);
    }

    private static String records() throws Exception {
        return root.run("moldau consume orders -e 2>/dev/null");
    }
}

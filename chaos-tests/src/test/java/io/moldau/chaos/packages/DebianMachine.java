package io.moldau.chaos.packages;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.WRITE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.moldau.chaos.run.AcceptanceSupport;
import io.moldau.testing.Prerequisites;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/// A minimal Debian without Java: a `debootstrap` directory with its own processes, mounts and
/// loopback network, so that nodes use their default ports. No init system runs in it.
final class DebianMachine {
    /// The container image of the same release.
    static final String IMAGE = "debian:13-slim";

    private static final String SUITE = "trixie";

    private final Path root;

    /// The root directory with the machine's mounts.
    private final Path view;

    private final Process init;
    private final Shell host;
    private int starts;

    /// @param name the name of its directory, which [#destroy] deletes
    DebianMachine(String name) throws IOException, InterruptedException {
        var work = Files.createDirectories(AcceptanceSupport.workDirectory());
        var shell = Shell.in(work);
        Prerequisites.require(shell.run("id -u").equals("0"), "a chroot needs root");
        shell.requireProgram("debootstrap");
        shell.requireProgram("ip");
        root = work.resolve(name);
        shell.run("rm -rf \"$2\"; cp -a \"$1\" \"$2\"", bootstrapOnce(shell), root);
        // The namespaces, with all their processes and mounts, end when this input is closed.
        init =
                new ProcessBuilder(
                                "unshare",
                                "--net",
                                "--uts",
                                "--pid",
                                "--kill-child",
                                "--mount-proc=" + root.resolve("proc"),
                                "bash",
                                "-c",
                                "ip link set lo up && hostname localhost && echo ready && read")
                        .redirectErrorStream(true)
                        .start();
        assertThat(init.inputReader().readLine()).isEqualTo("ready");
        long pid = init.children().findFirst().orElseThrow().pid();
        host = shell.through(List.of("nsenter", "--target=" + pid, "-m", "-n", "-u", "-p"));
        view = Path.of("/proc/" + pid + "/root" + root);
        // The JDK needs the mount point of a data directory, and the root of a chroot is none.
        host.run(
                """
                cd "$1"
                mv var var.base
                mkdir var
                mount -t tmpfs -o size=512m,mode=755 tmpfs var
                mount -t tmpfs -o size=512m tmpfs tmp
                cp -a var.base/. var
                """,
                root);
        shell().run("echo '127.0.0.1 localhost' >/etc/hosts; ! command -v java");
    }

    /// Downloads the base system once for all tests and later builds.
    private static Path bootstrapOnce(Shell shell) throws IOException, InterruptedException {
        var base = AcceptanceSupport.report("debian-" + SUITE);
        try (var channel = FileChannel.open(Path.of(base + ".lock"), CREATE, WRITE);
                var _ = channel.lock()) {
            if (Files.notExists(base)) {
                shell.run(
                        """
                        rm -rf --one-file-system "$2.new"
                        unshare --mount debootstrap --variant=minbase "$1" "$2.new"
                        rm "$2.new"/var/cache/apt/archives/*.deb
                        mv "$2.new" "$2"
                        """,
                        SUITE,
                        base);
            }
        }
        return base;
    }

    /// Returns the location of one of the machine's files on the host.
    Path file(String path) {
        return Path.of(view + path);
    }

    /// Returns a shell of root, without the variables of the host.
    Shell shell() {
        var path = "PATH=/usr/local/bin:/usr/sbin:/usr/bin";
        return host.through(List.of("chroot", root.toString(), "env", "-i", path));
    }

    /// Returns a shell with the host's programs and files, and the machine's network.
    Shell hostShell() {
        return host;
    }

    static List<String> asUser(String user) {
        return List.of("setpriv", "--reuid=" + user, "--regid=" + user, "--init-groups");
    }

    /// Runs a node in the background and waits until it serves. `/tmp/node.pid` has its process id.
    Process startNode(Shell shell, String script, Object... arguments) throws IOException {
        var log = Path.of("%s-%s.log".formatted(root, ++starts));
        var node = shell.start(log, "echo $$ >/tmp/node.pid; " + script, arguments);
        await().atMost(Duration.ofMinutes(1))
                .until(() -> !node.isAlive() || Files.readString(log).contains("serving"));
        assertThat(node.isAlive()).as("the node runs: %s", Files.readString(log)).isTrue();
        return node;
    }

    void stopNode(Process node) throws IOException, InterruptedException {
        shell().run("kill $(cat /tmp/node.pid)");
        assertThat(node.waitFor(Duration.ofMinutes(1))).isTrue();
        assertThat(node.exitValue()).isZero();
    }

    /// Returns true if the node's JVM has accepted the packaged AOT cache.
    boolean nodeUsesCache() throws IOException, InterruptedException {
        return shell().run("cat /proc/$(cat /tmp/node.pid)/maps").contains("/lib/moldau.aot");
    }

    void destroy() throws IOException, InterruptedException {
        init.getOutputStream().close();
        assertThat(init.waitFor(Duration.ofMinutes(1))).isTrue();
        Shell.in(root.getParent()).run("rm -rf --one-file-system \"$1\"", root);
    }
}

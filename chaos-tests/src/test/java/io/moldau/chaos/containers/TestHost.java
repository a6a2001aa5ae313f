package io.moldau.chaos.containers;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.moldau.chaos.packages.DebianTree;
import io.moldau.chaos.packages.Packages;
import io.moldau.chaos.packages.Shell;
import io.moldau.chaos.released.ReleasedVersion;
import io.moldau.chaos.run.AcceptanceSupport;
import io.moldau.testing.Prerequisites;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Assumptions;

/// A machine with Docker, confined by the script `test-host/create`. It can read the checkout, the
/// JDK and the class path of the tests at their usual paths.
final class TestHost {
    static final String IMAGE = "moldau";
    static final String EARLIER_IMAGE = "moldau:earlier";

    private static final String PACKAGES =
            "docker.io docker-cli docker-buildx docker-compose containerd runc containernetworking-plugins iptables iproute2 procps openssl kcat python3-confluent-kafka";
    private static final Path SCRIPTS =
            AcceptanceSupport.checkout().resolve("chaos-tests/src/test/resources/test-host");
    private static final List<String> PROGRAMS =
            List.of("helm", "etcd", "kubectl", "kube-apiserver", "coredns");

    /// A process of `nsenter` would stay in the cgroups of the test.
    private static final String JOIN_CGROUPS =
            "for group in /sys/fs/cgroup/*/; do echo $$ >\"$group/cgroup.procs\"; done; cd \"$0\"; exec \"$@\"";

    private final Path root;
    private final Process init;
    private final Shell shell;

    /// Skips the test if this machine refuses a step.
    ///
    /// @param name the name of its directory, which [#destroy] deletes
    TestHost(String name, int volumes) throws IOException, InterruptedException {
        var outside = Shell.in(Files.createDirectories(AcceptanceSupport.workDirectory()));
        root = outside.directory().resolve(name);
        outside.run(
                "rm -rf --one-file-system \"$2\"; cp -a \"$1\" \"$2\"",
                DebianTree.with("containers", PACKAGES),
                root);
        var command =
                new ArrayList<>(
                        List.of(
                                SCRIPTS.resolve("create").toString(),
                                root.toString(),
                                Integer.toString(volumes)));
        Stream.concat(
                        Stream.of(
                                AcceptanceSupport.checkout(),
                                DebianTree.base(),
                                AcceptanceSupport.client(""),
                                Path.of(System.getProperty("java.home"))),
                        Stream.of(System.getProperty("java.class.path").split(File.pathSeparator))
                                .map(Path::of)
                                .filter(Files::isDirectory))
                .map(directory -> directory.toAbsolutePath().normalize().toString())
                .distinct()
                .forEach(command::add);
        init = new ProcessBuilder(command).redirectErrorStream(true).start();
        var line = String.valueOf(init.inputReader().readLine());
        if (!line.startsWith("ready ")) {
            destroy();
            Assumptions.abort("this machine refuses the test host: " + line);
        }
        var path =
                Stream.concat(
                                PROGRAMS.stream()
                                        .map(program ->
                                                AcceptanceSupport.client(program)
                                                        .resolve("bin")
                                                        .toString()),
                                Stream.of(SCRIPTS.toString(), "/usr/sbin", "/usr/bin"))
                        .collect(Collectors.joining(":"));
        shell =
                outside.through(
                        List.of(
                                "nsenter",
                                "--all",
                                "--target=" + line.substring("ready ".length()),
                                "env",
                                "-i",
                                "HOME=/root",
                                "PATH=" + path,
                                "sh",
                                "-ec",
                                JOIN_CGROUPS,
                                AcceptanceSupport.checkout().toString()));
    }

    /// Returns a shell of root, in the checkout.
    Shell shell() {
        return shell;
    }

    /// Returns the location on this machine of a file in the host's root file system.
    Path file(String path) {
        return Path.of(root + path);
    }

    /// Starts Docker, and builds [#IMAGE] as the manual says.
    void startDocker(String options) throws IOException, InterruptedException {
        var _ = Packages.endingWith(".tar.gz");
        shell.run("start-docker \"$1\" $2", DebianTree.base(), options);
        shell.run(
                Packages.blockWith("docs/operate/installation.md", "docker build")
                        .lines()
                        .findFirst()
                        .orElseThrow());
    }

    /// Builds [#EARLIER_IMAGE] from the previous release, with the Java runtime of the current
    /// archive. Its files are in `/earlier`.
    void buildEarlierImage() throws IOException, InterruptedException {
        Shell.in(AcceptanceSupport.checkout())
                .run(
                        """
                        mkdir -p "$1/deploy/target/packages" "$1/archive"
                        git archive "$2" deploy/container deploy/helm | tar -x -C "$1"
                        tar -xzf "$3" -C "$1/archive" --exclude='*.aot'
                        cp "$4" "$1"/archive/*/lib/moldau
                        cd "$1/archive"
                        tar -c -- * | gzip -1 >../deploy/target/packages/moldau-earlier.tar.gz
                        """,
                        file("/earlier"),
                        ReleasedVersion.COMMIT,
                        Packages.endingWith(".tar.gz"),
                        ReleasedVersion.build());
        shell.run(
                "cd /earlier; docker build -f deploy/container/Dockerfile -t $1 .", EARLIER_IMAGE);
    }

    /// Starts Docker without a network of its own, for the images, and then Kubernetes. Pods can
    /// use the tags `current` and, if requested, `earlier`.
    void startKubernetes(boolean needsEarlierImage) throws IOException, InterruptedException {
        for (var program : PROGRAMS) {
            Prerequisites.require(
                    Files.isDirectory(AcceptanceSupport.client(program)),
                    program + " is missing; run .ci/install -Pfull");
        }
        startDocker("--iptables=false --ip6tables=false");
        if (needsEarlierImage) {
            buildEarlierImage();
        }
        shell.run(
                "docker tag moldau moldau:current; start-kubernetes moldau:current $1; provide-volumes",
                needsEarlierImage ? EARLIER_IMAGE : "");
    }

    /// Repeats a script until it succeeds, and returns its output.
    String eventually(String script, Object... arguments) {
        var output = new AtomicReference<String>();
        await().atMost(Duration.ofMinutes(5))
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofSeconds(1))
                .untilAsserted(() -> output.set(shell.run(script, arguments)));
        return output.get();
    }

    /// Keeps the logs of the host and its pods beside its directory.
    void destroy() throws IOException, InterruptedException {
        init.getOutputStream().close();
        assertThat(init.waitFor(Duration.ofMinutes(1))).isTrue();
        Shell.in(root.getParent())
                .run(
                        "rm -rf \"$1-logs\"; mv \"$1/var/log\" \"$1-logs\"; rm -rf --one-file-system \"$1\"",
                        root);
    }
}

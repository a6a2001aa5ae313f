package io.moldau.chaos.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.chaos.run.AcceptanceSupport;
import io.moldau.testing.Prerequisites;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/// Helm or a program of Kubernetes. It reads only the `kubeconfig` in its directory, so it never
/// reaches a cluster of the user.
///
/// @param directory its working and home directory
record Tool(Path executable, Path directory) {
    static final Path CHART = AcceptanceSupport.checkout().resolve("deploy/helm/moldau");

    record Result(int status, String out, String err) {
        String assertSuccess() {
            assertThat(status).as("%s%s", out, err).isZero();
            return out;
        }

        String assertFailure() {
            assertThat(status).as("%s%s", out, err).isNotZero();
            return err;
        }
    }

    record Started(Process process, Path out, Path err) {
        Result await() throws IOException, InterruptedException {
            if (!process.waitFor(3, TimeUnit.MINUTES)) {
                process.destroyForcibly().waitFor();
            }
            return new Result(process.exitValue(), Files.readString(out), Files.readString(err));
        }
    }

    static Tool helm(Path directory) {
        return installed("helm/bin/helm", directory, ".ci/install");
    }

    static Tool kubernetes(String program, Path directory) {
        var prefix = program.startsWith("kube-") ? "kube-apiserver" : program;
        return installed(prefix + "/bin/" + program, directory, ".ci/install -Pfull");
    }

    private static Tool installed(String path, Path directory, String remedy) {
        var executable =
                AcceptanceSupport.checkout().resolve("chaos-tests/target/clients").resolve(path);
        Prerequisites.require(
                Files.isExecutable(executable),
                "%s is missing; run %s".formatted(executable.getFileName(), remedy));
        return new Tool(executable, directory);
    }

    /// Returns the values file of an example.
    static Path example(String name) {
        return CHART.resolveSibling("examples").resolve(name + ".yaml");
    }

    /// @param arguments a string is split at its spaces, and a path is one argument
    Started start(Object... arguments) throws IOException {
        var command = new ArrayList<>(List.of(executable.toString()));
        for (var argument : arguments) {
            if (argument instanceof String words) {
                command.addAll(List.of(words.strip().split("\\s+", -1)));
            } else {
                command.add(argument.toString());
            }
        }
        var out = Files.createTempFile(directory, executable.getFileName() + "-", ".out");
        var err = Path.of(out.toString().replaceFirst("out$", "err"));
        var builder = new ProcessBuilder(command).directory(directory.toFile());
        builder.environment().clear();
        builder.environment().put("HOME", directory.toString());
        builder.environment().put("KUBECONFIG", directory.resolve("kubeconfig").toString());
        return new Started(
                builder.redirectOutput(out.toFile()).redirectError(err.toFile()).start(), out, err);
    }

    Result run(Object... arguments) throws IOException, InterruptedException {
        return start(arguments).await();
    }
}

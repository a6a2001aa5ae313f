package io.moldau.benchmarks.page;

import io.moldau.chaos.run.OrphanKiller;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/// Runs a benchmark in a new JVM with the options of its script, but never builds.
@NullMarked
record BenchmarkProcess(Path moldau, Optional<Path> s3Server) implements PageRun.Runner {
    @Override
    public Optional<String> run(Invocation invocation, Path directory)
            throws IOException, InterruptedException {
        var output = Files.createTempFile(directory, "output-", ".json");
        var process =
                new ProcessBuilder(command(invocation, directory))
                        .redirectOutput(output.toFile())
                        .redirectError(Redirect.INHERIT)
                        .start();
        // On SIGTERM, the benchmark stops its nodes and deletes their data.
        var shutdownHook =
                new Thread(
                        () -> {
                            process.destroy();
                            process.onExit().join();
                        },
                        "stop-benchmark");
        Runtime.getRuntime().addShutdownHook(shutdownHook);
        int status;
        try (var orphanKiller = OrphanKiller.withSigterm()) {
            orphanKiller.watch(process);
            status = process.waitFor();
        }
        try {
            Runtime.getRuntime().removeShutdownHook(shutdownHook);
        } catch (IllegalStateException _) {
            throw new InterruptedException("the run was interrupted");
        }
        return status == 0 ? Optional.of(Files.readString(output)) : Optional.empty();
    }

    private List<String> command(Invocation invocation, Path directory) {
        var program = invocation.program();
        var command = new ArrayList<String>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.add("-Xms1g");
        command.add(invocation.arguments().contains("--grow-topics") ? "-Xmx5g" : "-Xmx1g");
        for (var name : System.getProperties().stringPropertyNames()) {
            if (name.startsWith("compare.") || name.startsWith("org.slf4j.")) {
                command.add("-D" + name + "=" + System.getProperty(name));
            }
        }
        command.addAll(List.of("-cp", System.getProperty("java.class.path"), program.mainClass()));
        command.addAll(invocation.arguments());
        command.add(program.option("format", "json"));
        command.add(program.option("moldau", moldau));
        command.add(program.option("dir", directory));
        if (program.needsS3Server()) {
            s3Server.ifPresent(path -> command.add(program.option("s3-server", path)));
        }
        return command;
    }
}

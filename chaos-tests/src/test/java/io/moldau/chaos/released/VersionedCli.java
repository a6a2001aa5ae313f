package io.moldau.chaos.released;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.lang.reflect.Method;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/// Runs the commands of one version in this JVM, in a class loader of their own. A process for each
/// of more than a hundred commands would take minutes.
final class VersionedCli implements AutoCloseable {
    private final URLClassLoader loader;
    private final Method run;

    record Result(int exitStatus, String out, String err) {}

    VersionedCli(List<Path> classPath) throws IOException, ReflectiveOperationException {
        var urls = new ArrayList<URL>();
        for (var jar : classPath) {
            urls.add(jar.toUri().toURL());
        }
        loader = new URLClassLoader(urls.toArray(URL[]::new), ClassLoader.getPlatformClassLoader());
        run =
                Arrays.stream(loader.loadClass("io.moldau.cli.Main").getMethods())
                        .filter(method -> method.getName().equals("run"))
                        .findFirst()
                        .orElseThrow();
        loader.loadClass("io.moldau.broker.logging.Logging")
                .getMethod("setLevels", String.class)
                .invoke(null, "off,org.apache.kafka=off");
    }

    /// @param line the arguments, separated by spaces
    Result run(String line) throws ReflectiveOperationException {
        var out = new ByteArrayOutputStream();
        var err = new ByteArrayOutputStream();
        var thread = Thread.currentThread();
        var testLoader = thread.getContextClassLoader();
        thread.setContextClassLoader(loader);
        try {
            var session =
                    run.getParameterTypes()[0]
                            .getConstructor(
                                    InputStream.class,
                                    PrintStream.class,
                                    PrintStream.class,
                                    boolean.class)
                            .newInstance(
                                    new ByteArrayInputStream(new byte[0]),
                                    new PrintStream(out, true, UTF_8),
                                    new PrintStream(err, true, UTF_8),
                                    false);
            int status = (Integer) run.invoke(null, session, line.strip().split(" +", -1));
            return new Result(status, out.toString(UTF_8), err.toString(UTF_8));
        } finally {
            thread.setContextClassLoader(testLoader);
        }
    }

    @Override
    public void close() throws IOException {
        loader.close();
    }
}

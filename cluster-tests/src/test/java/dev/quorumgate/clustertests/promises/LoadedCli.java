package dev.quorumgate.clustertests.promises;

import dev.quorumgate.clustertests.harness.Cli;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * Runs a build's CLI in this JVM, in a separate class loader, because starting a process would take a second per
 * command. A command that exceeds all its timeouts halts this JVM with exit code 8.
 */
final class LoadedCli implements AutoCloseable {
    private final URLClassLoader loader;

    LoadedCli(String classPath) throws IOException, ReflectiveOperationException {
        List<URL> jars = new ArrayList<>();
        for (String entry : classPath.split(":", -1)) {
            try (Stream<Path> files = Files.walk(Path.of(entry.replace("/*", "")))) {
                for (Path jar : files.filter(Files::isRegularFile).sorted().toList()) {
                    jars.add(jar.toUri().toURL());
                }
            }
        }
        loader = new URLClassLoader(jars.toArray(URL[]::new), ClassLoader.getPlatformClassLoader());
        invokeStatic("dev.quorumgate.app.logging.Logging", "silence", List.of());
    }

    Cli.Result run(String... arguments) throws ReflectiveOperationException {
        StringWriter out = new StringWriter();
        StringWriter err = new StringWriter();
        Object exitCode = invokeStatic(
                "dev.quorumgate.admin.cli.Cli",
                "run",
                List.of(List.class, PrintWriter.class, PrintWriter.class),
                List.of(arguments),
                new PrintWriter(out),
                new PrintWriter(err));
        return new Cli.Result((Integer) exitCode, out.toString(), err.toString());
    }

    /** Returns the output of {@code quorumgate help}. */
    String usage() throws ReflectiveOperationException {
        return (String) invokeStatic("dev.quorumgate.admin.cli.Cli", "usage", List.of());
    }

    String sharedFlags() throws ReflectiveOperationException {
        return (String) invokeStatic("dev.quorumgate.admin.cli.Cli", "sharedFlags", List.of());
    }

    private Object invokeStatic(String type, String method, List<Class<?>> parameters, Object... arguments)
            throws ReflectiveOperationException {
        Thread thread = Thread.currentThread();
        ClassLoader previousLoader = thread.getContextClassLoader();
        thread.setContextClassLoader(loader);
        try {
            return loader.loadClass(type)
                    .getMethod(method, parameters.toArray(Class<?>[]::new))
                    .invoke(null, arguments);
        } finally {
            thread.setContextClassLoader(previousLoader);
        }
    }

    @Override
    public void close() throws IOException {
        loader.close();
    }
}

package dev.quorumgate.clustertests.harness;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.FileTime;
import java.util.List;
import java.util.stream.Stream;

/** Locates the repository checkout and its Maven build artifacts. */
public final class Build {
    private static final Path ROOT = findRoot();

    private Build() {}

    /** Returns the root directory of the checkout. */
    public static Path root() {
        return ROOT;
    }

    /** Returns the version of the packaged node. */
    public static String version() {
        return nodeJar().getFileName().toString().replaceAll("^quorumgate-node-|\\.jar$", "");
    }

    /** Returns the Maven output directory of the {@code cluster-tests} module. */
    public static Path target() {
        return ROOT.resolve("cluster-tests/target");
    }

    /** Returns the class path of the packaged node and its libraries, as {@code scripts/quorumgate} uses it. */
    public static String nodeClassPath() {
        return nodeClassPath(ROOT.resolve("node/target"));
    }

    /** Returns the class path of the node in a Maven output directory, which may belong to another checkout. */
    static String nodeClassPath(Path target) {
        Path jar = nodeJar(target);
        return jar + ":" + jar.resolveSibling("lib") + "/*";
    }

    /** Returns the node's JAR. Throws unless the build output has exactly one such JAR and a {@code lib} directory. */
    public static Path nodeJar() {
        return nodeJar(ROOT.resolve("node/target"));
    }

    private static Path nodeJar(Path target) {
        List<Path> jars = listFiles(target, "quorumgate-node-*.jar");
        if (jars.size() != 1 || !Files.isDirectory(target.resolve("lib"))) {
            throw new IllegalStateException("expected one quorumgate-node-*.jar and lib in " + target + ", found "
                    + jars + "; run 'mvn -pl proto,node package -DskipTests' first");
        }
        return jars.get(0);
    }

    /**
     * Copies the node's JAR to the path that {@code scripts/quorumgate} expects, so that the script skips its build.
     */
    public static synchronized void publishNodeJar() {
        Path jar = nodeJar();
        Path published = jar.resolveSibling("quorumgate-node.jar");
        try {
            // A needless copy would make the scripts rebuild their class archives.
            if (!Files.exists(published) || Files.getLastModifiedTime(published).compareTo(nodeJarModifiedTime()) < 0) {
                Files.copy(jar, published, StandardCopyOption.REPLACE_EXISTING);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    static FileTime nodeJarModifiedTime() {
        try {
            return Files.getLastModifiedTime(nodeJar());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static List<Path> listFiles(Path directory, String glob) {
        try (Stream<Path> files = Files.list(directory)) {
            return files.filter(file -> directory
                            .getFileSystem()
                            .getPathMatcher("glob:" + glob)
                            .matches(file.getFileName()))
                    .toList();
        } catch (IOException e) {
            return List.of();
        }
    }

    private static Path findRoot() {
        Path directory = Path.of("").toAbsolutePath();
        while (directory != null && !Files.isDirectory(directory.resolve("cluster-tests"))) {
            directory = directory.getParent();
        }
        if (directory == null) {
            throw new IllegalStateException("run the tests inside the checkout");
        }
        return directory;
    }
}

package dev.quorumgate.clustertests.harness;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.stream.Collectors;

/**
 * Owns the processes, networks and directories of one test, and releases them in reverse order when the test ends. Logs
 * are kept in {@code target/logs/TestClass/test}. Data is kept in {@code target/data/TestClass/test} only if the test
 * failed. Any test fails if a node raises {@code DIVERGED} unexpectedly.
 */
public final class TestRun implements AutoCloseable {
    private static final int LOG_TAIL_LINES = 25;

    private final Path name;
    private final Path logs;
    private final Path data;
    private final Deque<Action> cleanups = new ArrayDeque<>();
    private final List<NodeProcess> nodes = new ArrayList<>();
    private boolean failed;
    private boolean expectsDivergence;

    /** An action that may throw, such as a cleanup at the end of a test. */
    public interface Action {
        void run() throws Exception;
    }

    /**
     * Creates empty log and data directories for a test.
     *
     * @param name the test's path under {@code target/logs} and {@code target/data}
     */
    public TestRun(Path name) {
        this.name = name;
        this.logs = Build.target().resolve("logs").resolve(name);
        this.data = Build.target().resolve("data").resolve(name);
        Directories.delete(logs);
        Directories.unmountBelow(data);
        Directories.delete(data);
        Directories.create(logs);
        Directories.create(data);
    }

    /** Returns a builder for a cluster that belongs to this test. */
    public TestCluster.Builder cluster() {
        return new TestCluster.Builder(this);
    }

    /** Returns a subdirectory of the test's data directory, creating it if necessary. */
    public Path directory(String name) {
        Path directory = data.resolve(name);
        Directories.create(directory);
        return directory;
    }

    /** Creates a node process with exactly these flags, without starting it. */
    public NodeProcess newNode(String name, List<String> flags) {
        List<String> command = new ArrayList<>(Program.QUORUMGATE.command(tempDirectory(name)));
        command.addAll(flags);
        return newProcess(name, command);
    }

    /**
     * Creates a node process that is subject to file permissions. Under root, drops the capability that overrides them.
     */
    public NodeProcess newUnprivilegedNode(String name, List<String> flags) {
        List<String> command = new ArrayList<>();
        if (System.getProperty("user.name").equals("root")) {
            assumeTrue(Shell.isOnPath("setpriv"), "skipped: run as root, and the program 'setpriv' is missing");
            command.addAll(List.of("setpriv", "--bounding-set=-dac_override", "--inh-caps=-dac_override"));
        }
        command.addAll(Program.QUORUMGATE.command(tempDirectory(name)));
        command.addAll(flags);
        return newProcess(name, command);
    }

    public Path tempDirectory(String node) {
        return directory(node + ".tmp");
    }

    /** Creates a process that is killed when the test ends. Does not start the process. */
    public NodeProcess newProcess(String name, List<String> command) {
        NodeProcess node = new NodeProcess(name, command, logs.resolve(name + ".log"));
        nodes.add(node);
        addCleanup(node::killIfRunning);
        return node;
    }

    /** Returns true if a process with this name has been created, whether or not it is running. */
    public boolean hasProcess(String name) {
        return nodes.stream().anyMatch(node -> node.name().equals(name));
    }

    /** Registers an action to run when the test ends. Actions run in reverse order of registration. */
    public void addCleanup(Action cleanup) {
        cleanups.push(cleanup);
    }

    /** Allows nodes to raise {@code DIVERGED}. */
    public void expectDivergence() {
        expectsDivergence = true;
    }

    /** Prints a test observation, and appends it to the file {@code notes} in the log directory. */
    public void logNote(String text) {
        System.out.println(name + ": " + text);
        log("notes", text);
    }

    /** Appends a line to a file in the log directory. */
    public void log(String file, String text) {
        try {
            Files.writeString(logs.resolve(file), text + "\n", StandardOpenOption.CREATE, StandardOpenOption.APPEND);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Marks the test as failed, so that its data is kept, and returns the last lines of each log. */
    String recordFailure() {
        failed = true;
        return "logs in " + logs + ", data in " + data + "\n"
                + nodes.stream()
                        .map(node -> "--- " + node + ", last lines:\n"
                                + String.join("\n", node.log().lastLines(LOG_TAIL_LINES)))
                        .collect(Collectors.joining("\n"));
    }

    @Override
    public void close() {
        List<Exception> failures = new ArrayList<>();
        for (Action cleanup = cleanups.poll(); cleanup != null; cleanup = cleanups.poll()) {
            try {
                cleanup.run();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                failures.add(e);
            } catch (Exception e) {
                failures.add(e);
            }
        }
        if (!failures.isEmpty()) {
            throw new IllegalStateException("the test left something behind: " + failures, failures.get(0));
        }
        if (!expectsDivergence) {
            assertThat(nodes.stream()
                            .flatMap(node -> node.log().lines().stream())
                            .filter(line -> line.contains("alarm=DIVERGED")))
                    .as("divergence in %s", logs)
                    .isEmpty();
        }
        if (!failed) {
            Directories.delete(data);
        }
    }
}

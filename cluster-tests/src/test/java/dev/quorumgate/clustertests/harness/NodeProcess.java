package dev.quorumgate.clustertests.harness;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A restartable operating system process: a node, or another program that a test runs. */
public final class NodeProcess {
    private static final long EXIT_TIMEOUT_SECONDS = 60;

    private final String name;
    private final List<String> command;
    private final NodeLog log;
    private @Nullable Process process;

    /** Kills the process if the test run is aborted, because a leftover process would disturb later tests. */
    private @Nullable Thread shutdownHook;

    NodeProcess(String name, List<String> command, Path log) {
        this.name = name;
        this.command = List.copyOf(command);
        this.log = new NodeLog(log);
    }

    public String name() {
        return name;
    }

    public List<String> command() {
        return command;
    }

    public long pid() {
        return requireProcess().pid();
    }

    public NodeLog log() {
        return log;
    }

    public synchronized void start() throws IOException {
        if (isRunning()) {
            throw new IllegalStateException(this + " runs already");
        }
        log.recordStartup();
        ProcessBuilder builder = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(log.file().toFile()));
        builder.environment().keySet().removeIf(variable -> variable.startsWith("QUORUMGATE_"));
        Process started = builder.start();
        process = started;
        shutdownHook = new Thread(started::destroyForcibly);
        Runtime.getRuntime().addShutdownHook(shutdownHook);
    }

    /** Kills the process and its descendants, such as nginx workers, with SIGKILL. */
    public void kill() throws InterruptedException {
        Process killed = requireProcess();
        List<ProcessHandle> workers = killed.descendants().toList();
        killed.destroyForcibly();
        workers.forEach(ProcessHandle::destroyForcibly);
        awaitExit();
        Await.until(
                "what " + this + " has started is gone", () -> workers.stream().noneMatch(ProcessHandle::isAlive));
    }

    /** Sends SIGTERM without waiting for the process to exit. */
    public void terminate() {
        requireProcess().destroy();
    }

    /** Sends SIGTERM, waits for the process to exit, and returns the exit code. */
    public int stop() throws InterruptedException {
        terminate();
        return awaitExit();
    }

    /** Sends SIGSTOP, and waits until all threads of the process have stopped. */
    public void pause() throws IOException, InterruptedException {
        assumeTrue(Files.isDirectory(Path.of("/proc/self/task")), "skipped: pausing a node needs /proc");
        long pid = requireProcess().pid();
        sendSignal("STOP", pid);
        Await.until(this + " stands still", () -> areAllThreadsStopped(pid));
    }

    /** Resumes a paused process with SIGCONT. */
    public void resume() throws IOException, InterruptedException {
        sendSignal("CONT", requireProcess().pid());
    }

    private static void sendSignal(String name, long pid) throws IOException, InterruptedException {
        // In a Turkish locale, kill does not find some signal names.
        Shell.runChecked(List.of("env", "LC_ALL=C", "kill", "-" + name, Long.toString(pid)));
    }

    /** Waits for the process to exit, and returns the exit code, which is 137 after SIGKILL. */
    public int awaitExit() throws InterruptedException {
        Process exiting = requireProcess();
        if (!exiting.waitFor(EXIT_TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
            throw new IllegalStateException(this + " has not ended after " + EXIT_TIMEOUT_SECONDS + " s");
        }
        removeShutdownHook();
        return exiting.exitValue();
    }

    public synchronized boolean isRunning() {
        return process != null && process.isAlive();
    }

    public void killIfRunning() throws InterruptedException {
        if (isRunning()) {
            kill();
        }
        removeShutdownHook();
    }

    @Override
    public String toString() {
        return name;
    }

    private synchronized Process requireProcess() {
        if (process == null) {
            throw new IllegalStateException(this + " was never started");
        }
        return process;
    }

    private synchronized void removeShutdownHook() {
        if (shutdownHook != null) {
            try {
                Runtime.getRuntime().removeShutdownHook(shutdownHook);
            } catch (IllegalStateException e) {
                // the JVM is already shutting down
            }
            shutdownHook = null;
        }
    }

    private static boolean areAllThreadsStopped(long pid) {
        try (Stream<Path> threads = Files.list(Path.of("/proc", Long.toString(pid), "task"))) {
            for (Path thread : threads.toList()) {
                String stat = Files.readString(thread.resolve("stat"));
                // The state follows the thread name, which may itself contain parentheses.
                if (stat.charAt(stat.lastIndexOf(')') + 2) != 'T') {
                    return false;
                }
            }
            return true;
        } catch (IOException e) {
            return false; // a thread has just exited, so not all were stopped
        }
    }
}

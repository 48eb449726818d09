package dev.quorumgate.clustertests.harness.machine;

import static org.junit.jupiter.api.Assumptions.abort;

import dev.quorumgate.clustertests.harness.Await;
import dev.quorumgate.clustertests.harness.TestRun;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * A cgroup with a memory limit and no swap, as in a container. It is nested in the test JVM's cgroup, whose limits
 * still apply.
 */
public record MemoryLimit(Path group, boolean isVersion1) {
    private static final Path ROOT = Path.of("/sys/fs/cgroup");

    /**
     * Creates a cgroup that is removed when {@code run} is closed. Skips the test if the machine does not allow that.
     */
    public static MemoryLimit of(TestRun run, String name, long mebibytes) {
        try {
            boolean isVersion1 = Files.isDirectory(ROOT.resolve("memory"));
            String parentGroup = Files.readAllLines(Path.of("/proc/self/cgroup")).stream()
                    .filter(line -> line.contains(isVersion1 ? ":memory:/" : "0::/"))
                    .map(line -> line.substring(line.indexOf('/') + 1))
                    .findFirst()
                    .orElseThrow(() -> new IOException("this process is in no control group for memory"));
            Path group = ROOT.resolve(isVersion1 ? "memory" : "")
                    .resolve(parentGroup)
                    .resolve("quorumgate-" + ProcessHandle.current().pid() + "-" + name);
            MemoryLimit limit = new MemoryLimit(Files.createDirectory(group), isVersion1);
            run.addCleanup(limit::remove);
            Files.writeString(group.resolve(isVersion1 ? "memory.limit_in_bytes" : "memory.max"), mebibytes + "M");
            Files.writeString(group.resolve(isVersion1 ? "memory.swappiness" : "memory.swap.max"), "0");
            return limit;
        } catch (IOException e) {
            return abort("skipped: no memory limit can be set here: " + e);
        }
    }

    /** Returns the prefix that runs a command under the memory limit. */
    public List<String> commandPrefix() {
        return List.of("sh", "-c", "echo $$ >\"$0\" && exec \"$@\"", procsFile().toString());
    }

    /** Returns the number of processes in the cgroup that the OOM killer has killed. */
    public long oomKillCount() throws IOException {
        return readStatistic(isVersion1 ? "memory.oom_control" : "memory.events", "oom_kill");
    }

    /** Returns the cgroup's anonymous memory, which the kernel cannot reclaim, in MiB. */
    public long anonymousMib() throws IOException {
        return readStatistic("memory.stat", isVersion1 ? "rss" : "anon") >> 20;
    }

    private long readStatistic(String file, String name) throws IOException {
        return Files.readAllLines(group.resolve(file)).stream()
                .filter(line -> line.startsWith(name + " "))
                .mapToLong(line -> Long.parseLong(line.substring(name.length() + 1)))
                .findFirst()
                .orElseThrow();
    }

    private Path procsFile() {
        return group.resolve("cgroup.procs");
    }

    private void remove() throws IOException {
        for (String pid : Files.readAllLines(procsFile())) {
            ProcessHandle.of(Long.parseLong(pid)).ifPresent(ProcessHandle::destroyForcibly);
        }
        Await.until(group + " is empty", () -> Files.readAllLines(procsFile()).isEmpty());
        Files.delete(group);
    }
}

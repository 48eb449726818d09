package dev.quorumgate.clustertests.harness.machine;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.quorumgate.clustertests.harness.Shell;
import dev.quorumgate.clustertests.harness.TestRun;
import dev.quorumgate.clustertests.harness.Waiting;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Simulates a slow disk by delaying a node's sync system calls. Needs {@code strace}. */
public final class SlowDisk {
    private SlowDisk() {}

    /** Returns a command prefix that delays each {@code fdatasync}. Skips the test if tracing is unavailable. */
    public static List<String> prefix(Duration eachSync) throws IOException, InterruptedException {
        return prefix("fdatasync", eachSync);
    }

    /**
     * Returns a command prefix that delays both {@code fsync} and {@code fdatasync}. Unlike {@link FaultyDisks}, this
     * works for Go programs.
     */
    public static List<String> prefixForAllSyncs(Duration eachSync) throws IOException, InterruptedException {
        return eachSync.isZero() ? List.of() : prefix("fsync,fdatasync", eachSync);
    }

    /** Returns a command prefix that delays only the creation of hard links, which RocksDB uses for snapshots. */
    public static List<String> prefixForSnapshots(Duration eachLink) throws IOException, InterruptedException {
        return prefix("?link,linkat", eachLink);
    }

    private static List<String> prefix(String calls, Duration each) throws IOException, InterruptedException {
        assumeTrue(Shell.has("strace"), "skipped: the program 'strace' is missing");
        List<String> prefix = List.of(
                "strace",
                "-f",
                "-qq",
                "--seccomp-bpf", // or every system call would wait for strace
                "-e",
                "trace=" + calls,
                "-e",
                delay(calls, each),
                "-o",
                "/dev/null");
        Shell.Result tried = Shell.run(List.of("strace", "-f", "-qq", "--seccomp-bpf", "-o", "/dev/null", "true"));
        assumeTrue(
                tried.succeeded(),
                "skipped: no process can be traced here: " + tried.output().strip());
        return prefix;
    }

    /** Delays the Raft log syncs of a running node until {@code run} is closed. Traces only the log writer thread. */
    public static void attach(TestRun run, long pid, Duration eachSync) throws IOException, InterruptedException {
        String jcmd = Path.of(System.getProperty("java.home"), "bin", "jcmd").toString();
        Matcher writer = Pattern.compile("SegmentedRaftLogWorker\" .* nid=(\\w+)")
                .matcher(Shell.require(List.of(jcmd, Long.toString(pid), "Thread.print")));
        if (!writer.find()) {
            throw new IOException("process " + pid + " has no thread that writes a Raft log");
        }
        String thread = Long.decode(writer.group(1)).toString();
        run.process(
                        "strace-" + pid,
                        List.of(
                                "strace",
                                "-qq",
                                "-p",
                                thread,
                                "-e",
                                "trace=fdatasync",
                                "-e",
                                delay("fdatasync", eachSync),
                                "-o",
                                "/dev/null"))
                .start();
        Waiting.until(
                "strace is attached, which may need root",
                () -> !Files.readAllLines(Path.of("/proc", thread, "status")).contains("TracerPid:\t0"));
    }

    private static String delay(String calls, Duration each) {
        return "inject=" + calls + ":delay_enter=" + TimeUnit.NANOSECONDS.toMicros(each.toNanos());
    }
}

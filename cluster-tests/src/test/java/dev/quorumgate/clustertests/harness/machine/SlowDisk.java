package dev.quorumgate.clustertests.harness.machine;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.quorumgate.clustertests.harness.Await;
import dev.quorumgate.clustertests.harness.Shell;
import dev.quorumgate.clustertests.harness.TestRun;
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
    public static List<String> commandPrefix(Duration syncLatency) throws IOException, InterruptedException {
        return commandPrefix("fdatasync", syncLatency);
    }

    /**
     * Returns a command prefix that delays both {@code fsync} and {@code fdatasync}. Unlike {@link FaultyDisks}, this
     * works for Go programs.
     */
    public static List<String> prefixForAllSyncs(Duration syncLatency) throws IOException, InterruptedException {
        return syncLatency.isZero() ? List.of() : commandPrefix("fsync,fdatasync", syncLatency);
    }

    /** Returns a command prefix that delays only the creation of hard links, which RocksDB uses for snapshots. */
    public static List<String> prefixForSnapshots(Duration linkLatency) throws IOException, InterruptedException {
        return commandPrefix("?link,linkat", linkLatency);
    }

    private static List<String> commandPrefix(String calls, Duration latency) throws IOException, InterruptedException {
        assumeTrue(Shell.isOnPath("strace"), "skipped: the program 'strace' is missing");
        List<String> prefix = List.of(
                "strace",
                "-f",
                "-qq",
                "--seccomp-bpf", // or every system call would wait for strace
                "-e",
                "trace=" + calls,
                "-e",
                formatDelayOption(calls, latency),
                "-o",
                "/dev/null");
        Shell.Result probe = Shell.run(List.of("strace", "-f", "-qq", "--seccomp-bpf", "-o", "/dev/null", "true"));
        assumeTrue(
                probe.succeeded(),
                "skipped: no process can be traced here: " + probe.output().strip());
        return prefix;
    }

    /** Delays the Raft log syncs of a running node until {@code run} is closed. Traces only the log writer thread. */
    public static void attach(TestRun run, long pid, Duration syncLatency) throws IOException, InterruptedException {
        String jcmd = Path.of(System.getProperty("java.home"), "bin", "jcmd").toString();
        Matcher writer = Pattern.compile("SegmentedRaftLogWorker\" .* nid=(\\w+)")
                .matcher(Shell.runChecked(List.of(jcmd, Long.toString(pid), "Thread.print")));
        if (!writer.find()) {
            throw new IOException("process " + pid + " has no thread that writes a Raft log");
        }
        String thread = Long.decode(writer.group(1)).toString();
        run.newProcess(
                        "strace-" + pid,
                        List.of(
                                "strace",
                                "-qq",
                                "-p",
                                thread,
                                "-e",
                                "trace=fdatasync",
                                "-e",
                                formatDelayOption("fdatasync", syncLatency),
                                "-o",
                                "/dev/null"))
                .start();
        Await.until(
                "strace is attached, which may need root",
                () -> !Files.readAllLines(Path.of("/proc", thread, "status")).contains("TracerPid:\t0"));
    }

    private static String formatDelayOption(String calls, Duration latency) {
        return "inject=" + calls + ":delay_enter=" + TimeUnit.NANOSECONDS.toMicros(latency.toNanos());
    }
}

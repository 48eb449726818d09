package dev.quorumgate.bench;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** Reads memory and CPU statistics from the Linux {@code /proc} file system. */
final class ProcessStats {
    private static final double KIB_PER_MIB = 1024;
    private static final double TICKS_PER_SECOND = 100;
    /** The index of the user time in /proc/PID/stat, counted from the field after the process name. */
    private static final int USER_TIME_FIELD = 11;

    /** The index of the steal time in the first line of /proc/stat. */
    private static final int STEAL_TIME_FIELD = 8;

    private ProcessStats() {}

    static double residentMib(long pid) throws IOException {
        return readMib(pid, "VmRSS");
    }

    static double peakResidentMib(long pid) throws IOException {
        return readMib(pid, "VmHWM");
    }

    private static double readMib(long pid, String field) throws IOException {
        List<String> status = Files.readAllLines(Path.of("/proc", Long.toString(pid), "status"));
        for (String line : status) {
            if (line.startsWith(field + ":")) {
                return Double.parseDouble(line.replaceAll("[^0-9]", "")) / KIB_PER_MIB;
            }
        }
        throw new IOException("process " + pid + " has no " + field);
    }

    /**
     * Returns the total CPU steal time: the time that the hypervisor has taken from all cores of this virtual machine.
     */
    static double stealSeconds() throws IOException {
        return Long.parseLong(Files.readAllLines(Path.of("/proc/stat")).get(0).split(" +", -1)[STEAL_TIME_FIELD])
                / TICKS_PER_SECOND;
    }

    /**
     * Returns the user and system time that a process has used. For an strace process, returns the time of the traced
     * child.
     */
    static double cpuSeconds(long launchedPid) throws IOException {
        long pid = ProcessHandle.of(launchedPid)
                .flatMap(process -> process.children().findFirst())
                .map(ProcessHandle::pid)
                .orElse(launchedPid);
        String stat = Files.readString(Path.of("/proc", Long.toString(pid), "stat"));
        // The process name may contain any character, including spaces and parentheses.
        String[] fields = stat.substring(stat.lastIndexOf(')') + 2).split(" ", -1);
        return (Long.parseLong(fields[USER_TIME_FIELD]) + Long.parseLong(fields[USER_TIME_FIELD + 1]))
                / TICKS_PER_SECOND;
    }
}

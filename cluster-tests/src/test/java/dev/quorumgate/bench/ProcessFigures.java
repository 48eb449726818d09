package dev.quorumgate.bench;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** What Linux says of a process. */
final class ProcessFigures {
    private static final double KIB_PER_MIB = 1024;
    private static final double TICKS_PER_SECOND = 100;
    /** Of /proc/PID/stat, counted from the field after the name. */
    private static final int USER_TICKS = 11;

    /** Of the first line of /proc/stat. */
    private static final int STOLEN_TICKS = 8;

    private ProcessFigures() {}

    static double residentMib(long pid) throws IOException {
        List<String> status = Files.readAllLines(Path.of("/proc", Long.toString(pid), "status"));
        for (String line : status) {
            if (line.startsWith("VmRSS:")) {
                return Double.parseDouble(line.replaceAll("[^0-9]", "")) / KIB_PER_MIB;
            }
        }
        throw new IOException("process " + pid + " has no VmRSS");
    }

    /** The time that the host of this virtual machine has taken from all of its cores so far. */
    static double stolenSeconds() throws IOException {
        return Long.parseLong(Files.readAllLines(Path.of("/proc/stat")).get(0).split(" +", -1)[STOLEN_TICKS])
                / TICKS_PER_SECOND;
    }

    /** User and system time since its start. For strace, that of the traced process. */
    static double cpuSeconds(long started) throws IOException {
        long pid = ProcessHandle.of(started)
                .flatMap(process -> process.children().findFirst())
                .map(ProcessHandle::pid)
                .orElse(started);
        String stat = Files.readString(Path.of("/proc", Long.toString(pid), "stat"));
        // The name may have anything in it, also blanks and parentheses.
        String[] fields = stat.substring(stat.lastIndexOf(')') + 2).split(" ", -1);
        return (Long.parseLong(fields[USER_TICKS]) + Long.parseLong(fields[USER_TICKS + 1])) / TICKS_PER_SECOND;
    }
}

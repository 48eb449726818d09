package dev.quorumgate.clustertests.harness.machine;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Lists the threads of a process on Linux. */
public final class ProcessThreads {
    /** The position of the nice value among the fields that follow the name in a {@code stat} file. */
    private static final int NICE_FIELD = 16;

    /** A thread, whose name the kernel cuts to 15 characters. */
    public record Task(String name, int nice) {}

    private ProcessThreads() {}

    public static List<Task> of(long pid) throws IOException {
        List<Task> tasks = new ArrayList<>();
        try (DirectoryStream<Path> directories = Files.newDirectoryStream(Path.of("/proc/" + pid + "/task"))) {
            for (Path directory : directories) {
                try {
                    tasks.add(parse(Files.readString(directory.resolve("stat"))));
                } catch (IOException hasExited) {
                    // The thread no longer belongs in the list.
                }
            }
        }
        return tasks;
    }

    private static Task parse(String stat) {
        int nameEnd = stat.lastIndexOf(')');
        return new Task(
                stat.substring(stat.indexOf('(') + 1, nameEnd),
                Integer.parseInt(stat.substring(nameEnd + 2).split(" ", -1)[NICE_FIELD]));
    }
}

package dev.quorumgate.app.lifecycle;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lowers the scheduling priority of the JVM's C2 compiler threads on Linux. Requests then keep most of the CPU, and C2
 * gets all of it while the node is idle. The JVM can only set one priority for both compilers, and a new node depends
 * on C1.
 */
public final class CompilerPriority {
    private static final Logger logger = LoggerFactory.getLogger(CompilerPriority.class);

    /**
     * The system property with the nice value. The launcher sets it only where {@code renice} works, and makes the JVM
     * start all compiler threads at once.
     */
    private static final String NICE_PROPERTY = "quorumgate.c2Nice";

    private static final Path THREADS = Path.of("/proc/self/task");

    private CompilerPriority() {}

    /** Returns whether the launcher has enabled C2 at a low priority. */
    static boolean isRequested() {
        return Integer.getInteger(NICE_PROPERTY) != null;
    }

    public static void lowerIfRequested() {
        Integer nice = Integer.getInteger(NICE_PROPERTY);
        if (nice == null) {
            return;
        }
        try {
            List<String> threadIds = findC2ThreadIds();
            if (!threadIds.isEmpty()) {
                List<String> command = new ArrayList<>(List.of("renice", nice.toString(), "-p"));
                command.addAll(threadIds);
                SystemCommand.run(command);
            }
        } catch (IOException e) {
            logger.warn("cannot lower the priority of the C2 compiler, so bursts will be slower: {}", e.getMessage());
        }
    }

    private static List<String> findC2ThreadIds() throws IOException {
        List<String> ids = new ArrayList<>();
        try (DirectoryStream<Path> threads = Files.newDirectoryStream(THREADS)) {
            for (Path thread : threads) {
                if (isC2(thread)) {
                    ids.add(thread.getFileName().toString());
                }
            }
        }
        return ids;
    }

    private static boolean isC2(Path thread) {
        try {
            return Files.readString(thread.resolve("comm")).startsWith("C2 Compiler");
        } catch (IOException hasExited) {
            return false;
        }
    }
}

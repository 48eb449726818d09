package dev.quorumgate.admin.cli.base;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Whether the process runs in a terminal. It asks the operating system, because {@link System#console} is slow, and does not
 * distinguish terminals from Java 22 on.
 */
public final class Terminal {
    private static final int INPUT = 0;
    private static final int OUTPUT = 1;

    private Terminal() {}

    /** Whether the command can ask the user a question. */
    public static boolean isAsking() {
        return isTerminal(INPUT);
    }

    /** Whether output may have colours. */
    static boolean isColoured() {
        return System.getenv("NO_COLOR") == null && !"dumb".equals(System.getenv("TERM")) && isTerminal(OUTPUT);
    }

    private static boolean isTerminal(int descriptor) {
        try {
            String target = Files.readSymbolicLink(Path.of("/proc/self/fd/" + descriptor))
                    .toString();
            return target.startsWith("/dev/pts/") || target.startsWith("/dev/tty");
        } catch (IOException e) {
            return isTerminalForShell(descriptor);
        }
    }

    /** For systems without {@code /proc}, such as macOS. */
    private static boolean isTerminalForShell(int descriptor) {
        try {
            return new ProcessBuilder("sh", "-c", "test -t " + descriptor)
                            .inheritIO()
                            .start()
                            .waitFor()
                    == 0;
        } catch (IOException e) {
            return false;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }
}

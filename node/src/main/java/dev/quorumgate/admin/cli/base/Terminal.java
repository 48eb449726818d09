package dev.quorumgate.admin.cli.base;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Whether the standard output is a terminal. It asks the operating system, because {@link System#console} is slow, and does not
 * distinguish terminals from Java 22 on.
 */
public final class Terminal {
    private Terminal() {}

    /** Whether output may have colours. */
    static boolean isColoured() {
        return System.getenv("NO_COLOR") == null && !"dumb".equals(System.getenv("TERM")) && isTerminal();
    }

    private static boolean isTerminal() {
        try {
            String target = Files.readSymbolicLink(Path.of("/proc/self/fd/1")).toString();
            return target.startsWith("/dev/pts/") || target.startsWith("/dev/tty");
        } catch (IOException e) {
            return isTerminalForShell();
        }
    }

    /** For systems without {@code /proc}, such as macOS. */
    private static boolean isTerminalForShell() {
        try {
            return new ProcessBuilder("sh", "-c", "test -t 1")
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

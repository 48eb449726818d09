package dev.quorumgate.admin.cli.base;

import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.OptionalInt;

/**
 * Detects whether the standard streams are terminals, and the terminal's width. Queries the operating system, because
 * {@link System#console} is slow, and does not indicate a terminal from Java 22 on.
 */
public final class Terminal {
    static final int STDIN = 0;
    public static final int STDOUT = 1;
    static final int STDERR = 2;

    private static final int DEFAULT_WIDTH = 80;

    private Terminal() {}

    static boolean supportsColor() {
        return System.getenv("NO_COLOR") == null && !"dumb".equals(System.getenv("TERM")) && isTerminal(STDOUT);
    }

    /** Returns the terminal's width in columns, or empty if stdout is not a terminal. */
    public static OptionalInt width() {
        if (!isTerminal(STDOUT)) {
            return OptionalInt.empty();
        }
        return OptionalInt.of(parseColumns(System.getenv().getOrDefault("COLUMNS", ""))
                .or(() -> parseColumns(querySize()))
                .orElse(DEFAULT_WIDTH));
    }

    private static Optional<Integer> parseColumns(String size) {
        return Optional.of(size.substring(size.indexOf(' ') + 1))
                .filter(text -> text.matches("[1-9]\\d{0,4}"))
                .map(Integer::valueOf);
    }

    /**
     * Returns the terminal's rows and columns from {@code stty}, such as {@code 24 80}. Java has no API for the size,
     * and shells rarely export {@code COLUMNS}.
     */
    private static String querySize() {
        try (InputStream out = new ProcessBuilder("stty", "size")
                .redirectInput(new File("/dev/tty"))
                .redirectError(ProcessBuilder.Redirect.DISCARD)
                .start()
                .getInputStream()) {
            return new String(out.readAllBytes(), StandardCharsets.US_ASCII).strip();
        } catch (IOException e) {
            return "";
        }
    }

    public static boolean isTerminal(int descriptor) {
        try {
            String target = Files.readSymbolicLink(Path.of("/proc/self/fd/" + descriptor))
                    .toString();
            return target.startsWith("/dev/pts/") || target.startsWith("/dev/tty");
        } catch (IOException e) {
            return isTerminalViaShell(descriptor);
        }
    }

    /**
     * Returns true if reading from the terminal would suspend this process, as under {@code timeout}. At the end of a
     * pipeline, sudo also starts a command in the background, but moves it to the foreground when it reads.
     */
    static boolean isInBackground() {
        try {
            String stat = Files.readString(Path.of("/proc/self/stat"));
            String[] fields = stat.substring(stat.lastIndexOf(") ") + 2).split(" ", -1);
            String parentPid = fields[1];
            String processGroup = fields[2];
            String foregroundGroup = fields[5];
            if (foregroundGroup.equals(processGroup) || foregroundGroup.equals("-1")) {
                return false;
            }
            return isTerminal(STDIN)
                    || !Files.readString(Path.of("/proc", parentPid, "comm")).equals("sudo\n");
        } catch (IOException e) {
            return false;
        }
    }

    /** Checks a file descriptor with the shell's {@code test -t}, for systems without {@code /proc}, such as macOS. */
    private static boolean isTerminalViaShell(int descriptor) {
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

package dev.quorumgate.app.lifecycle;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Runs a short program of the operating system, for a system call that Java does not offer. */
final class SystemCommand {
    private static final long TIMEOUT_SECONDS = 10;

    private SystemCommand() {}

    /** Waits for the program, and throws an exception with its output if it fails. */
    static void run(List<String> command) throws IOException {
        String name = command.get(0);
        Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
        try {
            if (!process.waitFor(TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
                process.destroyForcibly();
                throw new IOException(name + " has not exited after " + TIMEOUT_SECONDS + " s");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted while waiting for " + name);
        }
        if (process.exitValue() != 0) {
            String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8).strip();
            throw new IOException(name + " exited with code " + process.exitValue() + ": " + output);
        }
    }
}

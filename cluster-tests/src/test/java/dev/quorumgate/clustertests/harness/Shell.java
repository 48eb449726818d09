package dev.quorumgate.clustertests.harness;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** Runs external programs to completion. */
public final class Shell {
    private static final Duration DEFAULT_TIMEOUT = Duration.ofMinutes(5);

    private Shell() {}

    /** A program's exit code, and its combined standard output and standard error. */
    public record Result(int exitCode, String output) {
        public boolean succeeded() {
            return exitCode == 0;
        }
    }

    /** Runs a program without checking its exit code. */
    public static Result run(List<String> command) throws IOException, InterruptedException {
        return run(command, Map.of(), "");
    }

    /** Runs a program with a custom timeout, without checking its exit code. */
    public static Result run(List<String> command, Duration timeout) throws IOException, InterruptedException {
        Outputs outputs = run(new ProcessBuilder(command).redirectErrorStream(true), "", timeout);
        return new Result(outputs.exitCode(), outputs.out());
    }

    /** Runs a program with additional environment variables and {@code input} as its standard input. */
    public static Result run(List<String> command, Map<String, String> environment, String input)
            throws IOException, InterruptedException {
        ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
        builder.environment().putAll(environment);
        Outputs outputs = run(builder, input);
        return new Result(outputs.exitCode(), outputs.out());
    }

    /**
     * A program's exit code and separate output streams. {@code err} is empty if standard error was redirected to
     * standard output.
     */
    record Outputs(int exitCode, String out, String err) {}

    static Outputs run(ProcessBuilder builder, String input) throws IOException, InterruptedException {
        return run(builder, input, DEFAULT_TIMEOUT);
    }

    private static Outputs run(ProcessBuilder builder, String input, Duration timeout)
            throws IOException, InterruptedException {
        // Uses files, because an unread pipe would block the program.
        Path out = Files.createTempFile("shell", ".out");
        Path err = Files.createTempFile("shell", ".err");
        Path in = Files.createTempFile("shell", ".in");
        try {
            Files.writeString(in, input);
            Process process = builder.redirectInput(in.toFile())
                    .redirectOutput(out.toFile())
                    .redirectError(err.toFile())
                    .start();
            if (!process.waitFor(timeout.toSeconds(), TimeUnit.SECONDS)) {
                process.destroyForcibly();
                throw new IOException(builder.command() + " has not ended after " + timeout.toSeconds()
                        + " s; it wrote: " + read(out) + read(err));
            }
            return new Outputs(process.exitValue(), read(out), read(err));
        } finally {
            Files.delete(out);
            Files.delete(err);
            Files.delete(in);
        }
    }

    private static String read(Path file) throws IOException {
        return Files.readString(file, StandardCharsets.UTF_8);
    }

    /** Runs a program and returns its output. Throws if the exit code is not 0. */
    public static String runChecked(List<String> command) throws IOException, InterruptedException {
        Result result = run(command);
        if (!result.succeeded()) {
            throw new IOException(
                    String.join(" ", command) + " ended with " + result.exitCode() + ": " + result.output());
        }
        return result.output();
    }

    /** Returns true if an executable with this name is on the {@code PATH}. */
    public static boolean isOnPath(String program) {
        for (String directory : System.getenv().getOrDefault("PATH", "").split(":", -1)) {
            if (!directory.isEmpty() && Files.isExecutable(Path.of(directory, program))) {
                return true;
            }
        }
        return false;
    }
}

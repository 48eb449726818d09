package dev.quorumgate.clustertests.harness;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** A node's combined standard output and standard error, across restarts. */
public final class NodeLog {
    private final Path file;
    private volatile long startupOffset;

    NodeLog(Path file) {
        this.file = file;
    }

    Path file() {
        return file;
    }

    /** Records the offset at which the output of the next process begins. */
    void recordStartup() {
        startupOffset = read().length;
    }

    /** Returns all lines since the first startup. */
    public List<String> lines() {
        return decodeLines(read(), 0);
    }

    /** Returns the lines since the latest startup. */
    public List<String> linesSinceStartup() {
        return decodeLines(read(), startupOffset);
    }

    /** Returns true if a line since the latest startup contains {@code text}. */
    public boolean contains(String text) {
        return linesSinceStartup().stream().anyMatch(line -> line.contains(text));
    }

    /** Waits until a line since the latest startup contains {@code text}. */
    public void awaitMessage(String text) {
        Await.until(file.getFileName() + " says '" + text + "'", () -> contains(text));
    }

    public List<String> lastLines(int count) {
        List<String> allLines = lines();
        return allLines.subList(Math.max(0, allLines.size() - count), allLines.size());
    }

    private static List<String> decodeLines(byte[] bytes, long from) {
        int offset = (int) from;
        return new String(bytes, offset, bytes.length - offset, StandardCharsets.UTF_8)
                .lines()
                .toList();
    }

    private byte[] read() {
        try {
            return Files.exists(file) ? Files.readAllBytes(file) : new byte[0];
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}

package dev.quorumgate.storage.directory;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Records the progress of a takeover (the import of a Pushgateway persistence file at first startup) in the data
 * directory, so that the takeover completes exactly once.
 *
 * <p>The node writes {@code begun} to the {@code takeover} file before it writes {@code identity}, and records the
 * persistence file's size and time when it finishes.
 */
public record TakeoverMarkerFile(Path dataDirectory) {
    private static final String STARTED = "begun\n";

    /**
     * Returns whether a takeover should run, because the data directory is new or an earlier takeover was interrupted.
     */
    public boolean isTakeoverPending() throws IOException {
        return !DataLayout.hasNodeData(dataDirectory) || hasState(STARTED);
    }

    /** Records that the takeover has started. Must be called before the identity file is written. */
    public void markStarted() throws IOException {
        write(STARTED);
    }

    /** Records that the persistence file was imported, along with its size and modification time. */
    public void markCompleted(Path pushgatewayFile) throws IOException {
        write(formatCompletedState(pushgatewayFile));
    }

    /** Records that no persistence file was imported. */
    public void markSkipped() throws IOException {
        write("none\n");
    }

    /** Returns whether the persistence file was imported and has not changed since. */
    public boolean hasImported(Path pushgatewayFile) throws IOException {
        return hasState(formatCompletedState(pushgatewayFile));
    }

    private static String formatCompletedState(Path file) throws IOException {
        return "done: " + Files.size(file) + " bytes, written " + Files.getLastModifiedTime(file) + "\n";
    }

    private boolean hasState(String state) throws IOException {
        Path file = DataLayout.takeoverFile(dataDirectory);
        return Files.exists(file) && Files.readString(file).equals(state);
    }

    private void write(String state) throws IOException {
        DurableFile.replace(DataLayout.takeoverFile(dataDirectory), state.getBytes(StandardCharsets.UTF_8));
    }
}

package dev.quorumgate.storage.directory;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Records the progress of a takeover (the import of a Pushgateway persistence file at first startup) in the data
 * directory, so that the takeover completes exactly once.
 */
public record TakeoverMarkerFile(Path storage) {
    private static final String BEGUN = "begun\n";

    /**
     * Returns whether a takeover should run, because the data directory is new or an earlier takeover was interrupted.
     */
    public boolean isDue() throws IOException {
        return !DataLayout.belongsToANode(storage) || is(BEGUN);
    }

    /** Records that the takeover has started. Must be called before the identity file is written. */
    public void begin() throws IOException {
        write(BEGUN);
    }

    /** Records that the persistence file was imported, along with its size and modification time. */
    public void finish(Path pushgatewayFile) throws IOException {
        write(done(pushgatewayFile));
    }

    /** Records that no persistence file was imported. */
    public void cancel() throws IOException {
        write("none\n");
    }

    /** Returns whether the persistence file was imported and has not changed since. */
    public boolean covers(Path pushgatewayFile) throws IOException {
        return is(done(pushgatewayFile));
    }

    private static String done(Path file) throws IOException {
        return "done: " + Files.size(file) + " bytes, written " + Files.getLastModifiedTime(file) + "\n";
    }

    private boolean is(String state) throws IOException {
        Path file = DataLayout.takeover(storage);
        return Files.exists(file) && Files.readString(file).equals(state);
    }

    private void write(String state) throws IOException {
        DurableFile.replace(DataLayout.takeover(storage), state.getBytes(StandardCharsets.UTF_8));
    }
}

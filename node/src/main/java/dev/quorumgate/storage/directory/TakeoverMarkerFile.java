package dev.quorumgate.storage.directory;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

/** Records in a data directory how far the takeover of a Pushgateway's file has come, so that it is completed once. */
public record TakeoverMarkerFile(Path storage) {
    private static final String BEGUN = "begun\n";

    /** Whether the directory is new, or a start has ended before the takeover was complete. */
    public boolean isDue() throws IOException {
        return !DataLayout.belongsToANode(storage) || is(BEGUN);
    }

    /** Must be called before the directory gets its identity. */
    public void begin() throws IOException {
        write(BEGUN);
    }

    /** Records that a file was taken over. */
    public void finish(Path pushgatewayFile) throws IOException {
        write(done(pushgatewayFile));
    }

    /** Records that nothing was taken over. */
    public void cancel() throws IOException {
        write("none\n");
    }

    /** Whether this file was taken over, and has not changed since. */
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

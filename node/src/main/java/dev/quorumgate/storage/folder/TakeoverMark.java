package dev.quorumgate.storage.folder;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

/** Records in a data folder how far the takeover of a Pushgateway's file has come, so that it is completed once. */
public record TakeoverMark(Path storage) {
    private static final String BEGUN = "begun\n";
    private static final String DONE = "done\n";

    /** Whether the folder is new, or a start has ended before the takeover was complete. */
    public boolean isDue() throws IOException {
        Path file = DataLayout.takeover(storage);
        return !Files.exists(DataLayout.identity(storage))
                || (Files.exists(file) && Files.readString(file).equals(BEGUN));
    }

    /** Must be called before the folder gets its identity. */
    public void begin() throws IOException {
        DurableFile.replace(DataLayout.takeover(storage), BEGUN.getBytes(StandardCharsets.UTF_8));
    }

    public void finish() throws IOException {
        DurableFile.replace(DataLayout.takeover(storage), DONE.getBytes(StandardCharsets.UTF_8));
    }

    /** Whether a takeover was completed after the last change of a file. */
    public boolean covers(Path pushgatewayFile) throws IOException {
        Path file = DataLayout.takeover(storage);
        return Files.exists(file)
                && Files.getLastModifiedTime(file).compareTo(Files.getLastModifiedTime(pushgatewayFile)) >= 0;
    }
}
